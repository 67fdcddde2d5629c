/** Stand-ins for the classes that reveal a garbage collection, whose moment a seed cannot repeat. The language allows their behaviour. */

/** Never loses its target. */
class StrongRef {
  readonly #target: object

  constructor(target: object) {
    this.#target = target
  }

  deref(): object {
    return this.#target
  }
}

/** Never calls back. */
class IdleRegistry {
  register(): void {}

  unregister(): boolean {
    return false
  }
}

export const STRONG_REFERENCES = { WeakRef: StrongRef, FinalizationRegistry: IdleRegistry }
