/** A proxy for a lab that is still starting. Commands wait until it is open, so the prompt is usable before the first node is up. */
import type { Scene } from '../../events/scene/scene.ts'
import type { NodeDetails } from '../../lab/node-details-types.ts'
import type { Answer, LabEvent } from '../../language/answer-types.ts'
import type { Completion, LabDashboard, LabPort, LabSetup } from './lab-interface.ts'

export class OpeningLab implements LabPort {
  /** Resolves to the lab once it is open. Never settles if opening fails; `onFailure` reports that. */
  readonly opened: Promise<LabPort>
  readonly #opening: Promise<LabPort>
  readonly #listeners: ((event: LabEvent) => void)[] = []
  readonly #starting: Scene
  #lab: LabPort | null = null

  constructor(opening: Promise<LabPort>, starting: Scene, onFailure: (error: unknown) => void) {
    this.#opening = opening
    this.#starting = starting
    this.opened = new Promise((resolve) => {
      opening.then((lab) => {
        this.#lab = lab
        for (const listener of this.#listeners) lab.on('event', listener)
        resolve(lab)
      }, onFailure)
    })
  }

  get folder(): string | null {
    return this.#lab?.folder ?? null
  }

  get setup(): LabSetup | null {
    return this.#lab?.setup ?? null
  }

  get judged(): LabPort['judged'] & object {
    return this.#lab?.judged ?? []
  }

  get again(): string {
    return this.#lab?.again ?? ''
  }

  get dashboard(): LabDashboard | null {
    return this.#lab?.dashboard ?? null
  }

  async do(line: string, options: { readonly signal?: AbortSignal } = {}): Promise<Answer> {
    const lab = await this.opened
    if (options.signal?.aborted === true) return { status: 'refused', text: 'stopped before the lab had started', ms: 0 }
    return lab.do(line, options)
  }

  on(name: 'event', listener: (event: LabEvent) => void): void {
    if (this.#lab === null) this.#listeners.push(listener)
    else this.#lab.on(name, listener)
  }

  get scene(): Scene {
    return this.#lab?.scene ?? this.#starting
  }

  nowNs(): number {
    return this.#lab?.nowNs?.() ?? 0
  }

  async nodeDetails(id: string): Promise<NodeDetails> {
    return (await this.#lab?.nodeDetails?.(id)) ?? { id, lie: null, sections: [] }
  }

  complete(line: string, cursor: number): Completion {
    return this.#lab?.complete(line, cursor) ?? { from: cursor, candidates: [] }
  }

  builtInName(name: string): string {
    return this.#lab?.builtInName?.(name) ?? name
  }

  wrongSoFar(line: string, cursor: number): string | null {
    return this.#lab?.wrongSoFar?.(line, cursor) ?? null
  }

  /** Resolves once all processes have stopped, even if the lab was still opening. */
  async close(): Promise<void> {
    const lab = await this.#opening.catch(() => null)
    await lab?.close()
  }
}
