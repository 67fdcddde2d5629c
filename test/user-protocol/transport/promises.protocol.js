/**
 * Uses calls and connections at random, and asserts what they promise. Each node keeps a connection to every node, sends numbers in both
 * directions, and closes it after a while. With `--bug datagrams` the numbers travel by `me.send`, which must break the same assertions.
 */
import { protocol } from 'splitbrain/protocol'

const p = protocol()
const BURSTS = 6

function exchange(me, node, connection) {
  const { url, peer } = connection
  let [sent, received, bursts] = [0, 0, 0]
  const take = (number) => me.assert(number === ++received, 'in order, once, and without gaps')
  const send = (number) => (me.bug('datagrams') ? me.send(peer, { type: 'number', url, number }) : connection.send(number))
  const timer = setInterval(
    () => {
      if (connection.readyState !== 1) return
      for (let left = me.random.pick([1, 2, 5]); left > 0; left--) send(++sent)
      if (++bursts === BURSTS) connection.close(4000, `${me.id} ${sent}`)
    },
    me.random.between(30, 400),
  )
  node.takers.set(url, take)
  connection.on('message', take)
  connection.on('close', (code, reason) => {
    clearInterval(timer)
    node.takers.delete(url)
    if (code === 1006) node.broken++
    else if (reason.startsWith(peer)) me.assert(reason === `${peer} ${received}`, 'a close comes after the data')
  })
}

async function dial(me, node, peer) {
  for (let number = 1; node.finished[peer] === undefined; number++) {
    const connection = me.connect(peer, { url: `${me.id} ${me.incarnation} ${number} ${peer}`, timeoutMs: 1500 })
    exchange(me, node, connection)
    const code = await new Promise((resolve) => connection.on('close', resolve))
    const reply = await me.call(peer, { type: 'echo', text: connection.url }, { timeoutMs: 500 }).catch((error) => error.code)
    me.assert([connection.url, 'ETIMEDOUT'].includes(reply), 'a call gets its own reply')
    if (code === 4000 && reply === connection.url) node.finished[peer] = true
  }
}

function once(me, text) {
  me.assert(!me.disk.seen.includes(text), 'a call or a connection arrives once')
  me.disk.seen.push(text)
}

const role = p.objectRole(
  { disk: { seen: [] }, memory: { finished: 0, broken: 0 } },
  {
    create(me) {
      const node = { takers: new Map(), finished: {}, broken: 0 }
      for (const peer of me.peers) dial(me, node, peer)
      return node
    },
    accept(node, connection, _from, me) {
      once(me, `connection ${connection.url}`)
      exchange(me, node, connection)
    },
    serve(_node, { text }, _from, me) {
      once(me, `call ${text}`)
      return text
    },
    receive: (node, { url, number }) => node.takers.get(url)?.(number),
    show: ({ finished, broken }) => ({ finished: Object.keys(finished).length, broken }),
  },
)

export default p.define({
  roles: { n: role },
  nodes: 3,
  operations: [],
  bugs: ['datagrams'],
  sometimes: { 'a connection breaks': (world) => world.all(role).some(({ memory }) => memory.broken > 0) },
  atEnd: { 'every node finishes': (world) => world.all(role).every(({ memory }) => memory.finished === 2) },
})
