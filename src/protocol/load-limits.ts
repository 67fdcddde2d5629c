/** The limits of a load. Each client has one request open at most. */

export const MAX_LOAD_CLIENTS = 3_000
/** The most clients that have links of their own in the network. */
export const MAX_LOAD_ENDPOINTS = 64
/** Each client of a real server is a connection, and PostgreSQL accepts 100 by default. */
export const MAX_SERVER_CLIENTS = 64
/** Each of these clients is a process for each server that it uses. */
export const MAX_PROGRAM_CLIENTS = 12
/** Each of these clients is a socket, and some systems allow a process only 1,024. */
export const MAX_HTTP_CLIENTS = 256

/** The time from when a request is due in which its answer counts as service. */
export const DEFAULT_DEADLINE_MS = 1_000
