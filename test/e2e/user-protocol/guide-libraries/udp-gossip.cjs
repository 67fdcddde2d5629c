/** A set that opens its own socket, and sends all its items to its peers. It uses both forms of `send`. */
const dgram = require('node:dgram')

exports.Gossip = class Gossip {
  items = new Set()

  constructor({ port, peers }) {
    const socket = dgram.createSocket('udp4')
    socket.on('message', (bytes) => {
      for (const item of JSON.parse(bytes)) this.add(item)
    })
    const spread = () => {
      const text = JSON.stringify([...this.items])
      socket.send(text, port, peers[0])
      socket.send(Buffer.from(`##${text}##`), 2, text.length, String(port), peers[1], () => undefined)
    }
    socket.bind(port, () => setInterval(spread, 300))
  }

  add(item) {
    this.items.add(item)
  }
}
