/** Tells the failures that are a working store's answer from those that mean a lack of service. */

const DATA_ERRORS: ReadonlySet<unknown> = new Set([
  // Keys and values. The history records the `conflict` of a cas as `differs`.
  ...['differs', 'conflict', 'not-a-number', 'too-large', 'siblings'],
  // Locks, queues and jobs.
  ...['held', 'not-held', 'old-token', 'old-receipt', 'no-job', 'too-many-jobs'],
  // Transactions. `locked` is absent, because it ends a wait that ran out of time.
  ...['wounded', 'serialization', 'deadlock', 'constraint', 'no-account', 'no-funds', 'not-covered', 'too-old', 'future'],
  // Tables, files and calendars.
  ...['exists', 'no-table', 'no-key', 'no-range', 'no-row', 'two-rows', 'too-many-rows', 'no-file', 'no-meeting'],
  // Maelstrom's errors 20, 21, 22 and 30.
  ...['key-does-not-exist', 'key-already-exists', 'precondition-failed', 'txn-conflict'],
])

/** Whether a store fails an operation with this code because of its data. An unknown code may mean an outage, so it does not count. */
export function isDataError(code: unknown): boolean {
  return DATA_ERRORS.has(code)
}
