// Begins to move the slot of a key from one primary of Redis 8 to another. Usage: node import-slot.mjs KEY TARGET SOURCE SOURCE_FRONT
// The last three are HOST:PORT. Redis imports a slot from whichever node owns it, but the lab aims its faults at the two nodes that it has
// chosen. So a source that does not own the slot imports it first.
import { setTimeout as delay } from 'node:timers/promises'
import { Connection } from './connection.mjs'

const [key, targetAddress, sourceAddress, sourceFront] = process.argv.slice(2)
const target = new Connection(targetAddress)
const source = new Connection(sourceAddress)
const ask = (node, ...words) => node.send(words, 3000)

/** Returns the address to which a node redirects requests for the key, or null if it serves the key itself. */
async function redirectOf(node) {
  try {
    await ask(node, 'EXISTS', key)
    return null
  } catch (error) {
    const [code, , owner] = error.message.split(' ')
    if (code !== 'MOVED') throw error
    return owner
  }
}

try {
  const slot = await ask(target, 'CLUSTER', 'KEYSLOT', key)
  const importAt = (node) => ask(node, 'CLUSTER', 'MIGRATION', 'IMPORT', slot, slot)
  if ((await redirectOf(source)) !== null) await importAt(source)
  // The lab ends this wait at the time limit of the action.
  while ((await redirectOf(target)) !== sourceFront) await delay(50)
  await importAt(target)
  console.log(`slot ${slot}`)
} catch ({ message }) {
  console.error(message)
  process.exitCode = 1
}
target.close()
source.close()
