/**
 * Counts stale reads and lost writes from a history file, by the definitions of docs/guides/zones.md. It compares every read with
 * every write, knows a write only by its unique value, and imports nothing from the product. It covers `get` and `put`.
 */

const FINAL_READER = /^c9\d$/

/** Returns the operations of a history. One without an answer that is certain has no end. */
export function operationsIn(lines) {
  const operations = []
  const open = new Map()
  for (const event of lines) {
    if (event.type === 'invoke') {
      const { f, key, value, client, time, retry } = event
      const operation = { f, key, value, client, retry, from: time, to: Infinity, outcome: 'info', isFinal: FINAL_READER.test(client) }
      operations.push(operation)
      open.set(event.process, operation)
    } else if (open.has(event.process)) {
      const to = event.type === 'info' ? Infinity : event.time
      Object.assign(open.get(event.process), { outcome: event.type, to, returned: [event.value ?? []].flat(), lineage: event.lineage })
    }
  }
  return operations
}

/** Joins each operation with its retries. The request lasts from the first one's beginning to the last one's end. */
export function requestsIn(operations) {
  const requests = []
  for (const { client, retry, from, to, outcome } of operations.filter(({ isFinal }) => !isFinal)) {
    if (retry)
      Object.assign(
        requests.findLast((request) => request.client === client),
        { to, outcome },
      )
    else requests.push({ client, from, to, outcome })
  }
  return requests
}

export function anomaliesIn(operations) {
  const stale = []
  const lost = []
  const keepsSiblings = operations.some(({ f, returned }) => f === 'get' && returned?.length > 1)
  const hasContexts = operations.some(({ lineage }) => lineage !== undefined)
  for (const ofKey of Map.groupBy(operations, ({ key }) => key).values()) {
    const writes = ofKey.filter(({ f, outcome }) => f === 'put' && outcome !== 'fail')
    const reads = ofKey.filter(({ f, outcome }) => f === 'get' && outcome === 'ok')
    const covered = coveredWrites(writes)
    const shownBy = (read) => writes.filter(({ value }) => read.returned.includes(value))
    const isCovered = (write, read) => shownBy(read).some((shown) => shown === write || covered.get(shown).has(write))
    const isNotOlder = (write, read) => shownBy(read).some((shown) => shown.to > write.from && !covered.get(write).has(shown))
    const isLater = (write, read) => shownBy(read).some((shown) => shown.from > write.to)
    const returnsAgain = (write, read) => reads.some((later) => later.from > read.from && later.returned.includes(write.value))
    const misses = (read, write) => {
      if (write.to > read.from || isCovered(write, read)) return false
      if (!hasContexts) return !isNotOlder(write, read)
      return returnsAgain(write, read) || !(keepsSiblings ? isLater(write, read) : isNotOlder(write, read))
    }
    stale.push(...reads.filter((read) => !read.isFinal && writes.some((write) => misses(read, write))))
    const last = reads.findLast(({ isFinal }) => isFinal)
    const survives = (write) => isCovered(write, last) || (!hasContexts && isNotOlder(write, last))
    lost.push(...writes.filter((write) => write.outcome === 'ok' && !survives(write)))
  }
  return { stale, lost }
}

/** Returns for each write those that its context covers, directly or through others. `writes` are in the order of their beginning. */
function coveredWrites(writes) {
  const covered = new Map()
  for (const write of writes) {
    const direct = writes.filter(({ lineage }) => write.lineage?.over.includes(lineage?.made))
    covered.set(write, new Set(direct.flatMap((older) => [older, ...covered.get(older)])))
  }
  return covered
}
