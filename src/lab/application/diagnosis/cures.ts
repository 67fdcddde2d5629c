/** The cure for each finding of `diagnose.ts`, and the symptom that the finding belongs to. */
import type { Symptom } from '../../../report/result.ts'

const NEWEST = 'If your code does that already, try the newest version of the client library.'
const RELEASE = 'Give every connection back to the pool in a "finally" block, also if the ROLLBACK fails, and discard it after an error.'
const RECONNECT = 'Connect again after every error, without a limit on the attempts, and with a pause of at most a few seconds.'
const SUPERVISOR = 'If a supervisor restarts the application in production, add --app-restart always.'
const CLOSE_SILENT = 'A timeout on the server does not help, and TCP keepalive does not find a server whose process hangs.'

export const CURES = {
  'unused-database': [
    'unused-database',
    'Give the application the address in DATABASE_URL or REDIS_URL, under "env:" if it reads another variable. Choose a write that uses this database for more than a ping.',
  ],
  'still-starting': [
    'not-ready',
    'If the application was still starting, name a path that answers only once it is ready, such as "ready: /health" or --app-ready /health.',
  ],
  'fails-without-fault': [
    'rejected-write',
    'Correct the error in this answer. The application must create its tables, at its start or in "setup:". If it was still starting, name a path under "ready:".',
  ],
  'wrong-request': ['rejected-write', 'Correct the method, path, headers or body under "write:".'],
  'rate-limited': ['rate-limit', 'Lower the rate of the load, as with --app-rate 10/s, or switch off the rate limit for this test.'],
  'needs-login': [
    'login',
    'Describe how to log in under "login:", and use its results in the requests. If you have, check that its steps without "once" also work a second time.',
  ],
  'unhandled-event': [
    'crash',
    `Add a listener for the event "error" to the pool and to every client, also to one that is taken from a pool or duplicated. ${NEWEST}`,
  ],
  'cannot-connect': ['crash', `Catch this error, and do not end the process when it cannot connect. ${RECONNECT} ${SUPERVISOR}`],
  'clean-exit': ['crash', `The process had nothing left to wait for, or ended on purpose. ${RECONNECT} ${SUPERVISOR}`],
  'uncaught-error': [
    'crash',
    `Catch this error, also in background tasks and in promises that nothing awaits, and go on with a new connection. ${NEWEST} ${SUPERVISOR}`,
  ],
  'read-only': [
    'read-only-errors',
    'Close a connection that answers with a read-only error (25006, 0A000 or READONLY), and connect again.',
  ],
  'silent-server': [
    'writes-hang',
    `Set a timeout in the client for connecting and for each request, and close a connection that exceeds it. An idle timeout never expires while requests keep coming. ${CLOSE_SILENT}`,
  ],
  'timeout-keeps-connection': [
    'writes-hang',
    `A request that times out must also close its connection. Otherwise the next one goes to the same silent server. ${CLOSE_SILENT}`,
  ],
  'forgotten-request': [
    'writes-hang',
    `When a connection closes, fail every request that waits on it, and give each request a deadline. ${NEWEST}`,
  ],
  'stuck-client': ['writes-hang', `Give the handshake and each request a deadline, and replace a connection that exceeds it. ${NEWEST}`],
  'exhausted-pool': ['exhausted-pool', `${RELEASE} ${NEWEST}`],
  'no-reconnect': ['no-new-connection', `${RECONNECT} ${NEWEST}`],
  'failed-start': [
    'no-new-connection',
    'If the database is down at the start, repeat the first connection and all that depends on it until they succeed, or exit. Do not keep a failed attempt for later requests.',
  ],
  'uncaught-in-client': [
    'no-new-connection',
    `An uncaught error can interrupt the client before it connects again. Add a listener for the event "error" to every client. ${NEWEST}`,
  ],
  'broken-connection': [
    'no-new-connection',
    `Discard a connection after an error and open a new one, or let the pool test each connection before use. ${NEWEST}`,
  ],
  'lost-session': [
    'lost-session',
    'A new connection or server lacks the scripts, prepared statements and settings of the old one. Send them again after every connect.',
  ],
  'read-fails': [
    'dead-read',
    `The read keeps a broken connection of its own. Take one from a pool for each read, or discard it after an error and open a new one. ${NEWEST}`,
  ],
  'read-hangs': [
    'dead-read',
    `Give the connection of the read a timeout in the client, and replace it when it closes or exceeds the timeout. ${CLOSE_SILENT}`,
  ],
  'early-answer': [
    'lost-writes',
    'Acknowledge a write only after the database has: wait for its reply, and pass its errors on. Do not switch off synchronous commits.',
  ],
  'not-replicated': [
    'lost-writes',
    'Wait until a replica has the write: with a synchronous standby and synchronous_commit=on, or with WAIT in Redis. Or allow such losses with "rpo: 1s" in the file of the application.',
  ],
  'not-stored': ['lost-writes', 'The write must store {id} before it answers, and the read must list every stored id.'],
  retried: [
    'doubled-writes',
    'Make the write safe to repeat, with a unique key for each request. Or switch off the retries of your code and your library, which may also send unanswered commands again.',
  ],
  'job-repeated': [
    'doubled-writes',
    'A queue delivers a job again if its acknowledgement is lost. Make the job safe to repeat, with a unique key.',
  ],
  'worker-on-silent-server': [
    'stalled-worker',
    "Give the worker's connection a timeout that is longer than its blocking request, and close the connection if it is exceeded. Try the newest version of the queue library.",
  ],
  'worker-stopped': [
    'stalled-worker',
    'The loop of a worker must survive every error, and fetch, listen or subscribe again after a reconnect. Try the newest version of the queue library.',
  ],
  'job-dropped': [
    'stalled-worker',
    'Keep a job in the queue until it is finished, and retry the jobs that a fault interrupted. If your queue does that later, raise "within" under "read:".',
  ],
  unexplained: ['unknown', 'What the lab saw fits none of the mistakes that it knows. Start from this request and the log.'],
} as const satisfies Record<string, readonly [Symptom, string]>

export type Cause = keyof typeof CURES
