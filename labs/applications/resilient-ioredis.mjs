// Saves orders in Redis, and passes all labs of `failovers/redis`. Each comment names the lab that needs the line below it.
import { Redis } from 'ioredis'
import { sentinelOptions } from './sentinel.mjs'
import { serve } from './serve.mjs'

/** Appends an order unless it is known. */
const SAVE_ONCE = `if redis.call('SADD', KEYS[1], ARGV[1]) == 1 then redis.call('RPUSH', KEYS[2], ARGV[1]) end`

const redis = new Redis({
  ...sentinelOptions,
  // 2-cut, 3-hang: a server or a Sentinel that is silent loses its connection.
  connectTimeout: 1000,
  socketTimeout: 1000,
  sentinelCommandTimeout: 1000,
  // 4-demotion: the connection leaves a server that has become a replica.
  reconnectOnError: (error) => error.message.includes('READONLY'),
})
redis.on('error', (error) => console.log(error.message))

await redis.ping()
serve({
  // 7-lost-reply: ioredis sends unanswered commands again, so the write must be safe to repeat.
  save: (id) => redis.eval(SAVE_ONCE, 2, 'order-ids', 'orders', id),
  list: () => redis.lrange('orders', 0, -1),
})
