/** The client ids that are reserved for the final reads of a check. */
const FIRST_READER = 90
const READERS = 8

export const finalReadClients: readonly string[] = Array.from({ length: READERS }, (_, index) => `c${FIRST_READER + index}`)
