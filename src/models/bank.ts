/** The accounts of the lab's bank, as its store opens them and its checker expects them. */
export const CUSTOMERS: readonly string[] = ['alice', 'bob', 'carol']
export const ACCOUNTS: readonly string[] = ['checking', 'savings']
export const OPENING_BALANCE = 5
