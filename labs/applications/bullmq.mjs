// Puts each order into a BullMQ queue, from which a worker ships it. The lesson is bullmq.md.
//
// After a reconnect, ioredis sends unanswered commands again (`autoResendUnfulfilledCommands` in its README). `queue.add` is such a
// command, and makes a new job each time unless it names a `jobId`: https://docs.bullmq.io/guide/jobs/job-ids
// One job can also run twice, if its worker loses the job's lock: https://docs.bullmq.io/guide/jobs/stalled
import { setTimeout as sleep } from 'node:timers/promises'
import { Queue, Worker } from 'bullmq'
import { Redis } from 'ioredis'
import { sentinelOptions } from './sentinel.mjs'
import { corrected, serve } from './serve.mjs'

/** Records a shipment unless the order has one. A script is atomic, so two workers cannot both find that it has none. */
const SHIP_ONCE = `if redis.call('SADD', KEYS[1], ARGV[1]) == 1 then redis.call('RPUSH', KEYS[2], ARGV[1]) end`

// BullMQ requires `maxRetriesPerRequest: null` of a worker's connection: a command waits for as long as the failover takes.
// `socketTimeout` is the correction of ioredis.mjs. It is longer than `drainDelay`, for which the worker's blocking command waits.
const redis = new Redis({ ...sentinelOptions, maxRetriesPerRequest: null, socketTimeout: 2000, sentinelCommandTimeout: 1000 })
const queue = new Queue('orders', { connection: redis })

async function ship(job) {
  const { id } = job.data
  // The second correction: the work is idempotent, so a job that runs again does no harm.
  if (corrected) await redis.eval(SHIP_ONCE, 2, 'shipped-ids', 'shipped', id)
  else await redis.rpush('shipped', id)
  console.log(`job ${job.id} shipped order ${id}`)
}

// The defaults are 30 s, 30 s and 5 s. With these, a job that a failover interrupts is found again within the time of a lesson.
const timing = { lockDuration: 2000, stalledInterval: 1000, drainDelay: 1 }
// By default a job fails for good when it is interrupted a second time. One that is safe to repeat needs no such limit.
const worker = new Worker('orders', ship, { connection: redis, ...timing, maxStalledCount: corrected ? 1000 : 1 })
for (const source of [redis, queue, worker]) source.on('error', (error) => console.log(error.message))

// The first correction: BullMQ ignores a job whose id it already has. The id may not be a plain number.
const save = (id) => queue.add('ship', { id }, corrected ? { jobId: `order-${id}` } : {})

/** Lists the shipments, once the queue is empty. An order that still waits would otherwise look lost. */
async function list() {
  while ((await queue.getJobCountByTypes('waiting', 'active')) > 0) await sleep(50)
  return redis.lrange('shipped', 0, -1)
}

await worker.waitUntilReady()
serve({ save, list })
