/** The name of the timer that calls a client's `request` handler again, to resend the operation. */
export const RESEND_TIMER = '$resend'
