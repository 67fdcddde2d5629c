/** Stands for the reason of a user's rule that only returns false. A report then names the last step instead. */
export const NO_REASON = 'the rule does not hold'
