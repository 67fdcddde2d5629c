// Declares or deletes a quorum queue that the load does not use. Usage: node spare-queue.mjs declare|delete HOST:PORT NUMBER
import amqp from 'amqplib'

/** With few names, a queue is often declared again while a node has missed its deletion. */
const NAMES = 3
const [task, address, number] = process.argv.slice(2)
const queue = `spare-${Number(number) % NAMES}`

process.on('uncaughtException', ({ message }) => {
  console.error(message)
  process.exit(1)
})
const connection = await amqp.connect(`amqp://lab:${encodeURIComponent(process.env.SPLITBRAIN_PASSWORD)}@${address}`)
const channel = await connection.createChannel()
await (task === 'delete' ? channel.deleteQueue(queue) : channel.assertQueue(queue, { arguments: { 'x-queue-type': 'quorum' } }))
await connection.close()
