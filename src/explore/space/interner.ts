/** Stores each distinct value once and gives it a small integer id, so that a global state can be a tuple of integers. */
export class Interner<T> {
  readonly #values: T[] = []
  readonly #byKey = new Map<string, T>()

  intern(key: string, create: (id: number) => T): T {
    let value = this.#byKey.get(key)
    if (value === undefined) {
      value = create(this.#values.length)
      this.#values.push(value)
      this.#byKey.set(key, value)
    }
    return value
  }

  get(id: number | undefined): T {
    return this.#values[id ?? 0] as T
  }
}
