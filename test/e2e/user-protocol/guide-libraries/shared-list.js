/** A list in the server's order. Its clients use the global `WebSocket`, and rely on the order of its messages. */
const PING = ''

export class Server {
  items = []
  #sockets = new Set()

  handleConnection(socket) {
    this.#sockets.add(socket)
    for (const item of this.items) socket.send(item)
    socket.on('close', () => this.#sockets.delete(socket))
    socket.on('message', (data) => {
      if (String(data) === PING) return
      this.items.push(String(data))
      for (const each of this.#sockets) each.send(String(data))
    })
  }
}

export class Client {
  items = []
  #socket

  constructor(url) {
    this.#connect(url)
    // A client that only listens would never learn that the server has given up its connection.
    setInterval(() => this.add(PING), 10_000)
  }

  add(item) {
    if (this.#socket.readyState === WebSocket.OPEN) this.#socket.send(item)
  }

  #connect(url) {
    this.items = []
    this.#socket = new WebSocket(url)
    this.#socket.onmessage = ({ data }) => this.items.push(data)
    this.#socket.onclose = () => setTimeout(() => this.#connect(url), 500)
  }
}
