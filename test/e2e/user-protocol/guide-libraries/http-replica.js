/** A store whose replicas forward every operation to the primary, with the global `fetch`. */
export class Replica {
  #values = new Map()
  #primary

  constructor({ primary }) {
    this.#primary = primary
  }

  async put(key, value) {
    await fetch(`${this.#primary}/${key}`, { method: 'PUT', body: value, signal: AbortSignal.timeout(80) })
  }

  async get(key) {
    const response = await fetch(`${this.#primary}/${key}`)
    return response.status === 404 ? null : response.json()
  }

  async handle(request) {
    const key = new URL(request.url).pathname
    if (request.method === 'GET') return Response.json(this.#values.get(key) ?? null, { status: this.#values.has(key) ? 200 : 404 })
    this.#values.set(key, await request.text())
    return new Response(null, { status: 204 })
  }
}
