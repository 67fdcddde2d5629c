/** Draws each process's state after the step at the time cursor. */
import type { InitialState } from '../script-data.ts'
import { button, create, find, reveal } from './dom.ts'
import type { StepView } from './steps.ts'

/** The characters that fit into the panel without scrolling. All processes share them. */
const PANEL_CHARS = 640
const MIN_PROCESS_CHARS = 110
const HEADER_PX = 24

export class ProcessStates {
  readonly #panel: HTMLElement
  readonly #initial: readonly InitialState[]
  readonly #expanded = new Set<string>()

  constructor(panel: HTMLElement, initial: readonly InitialState[]) {
    this.#panel = panel
    this.#initial = initial
  }

  showAfter(steps: readonly StepView[]): void {
    const blocks = this.#initial.map((initial) => this.#render(initial, steps))
    find(this.#panel, 'div').replaceChildren(...blocks)
    for (const selector of ['.acts', '.changed']) {
      const element = this.#panel.querySelector<HTMLElement>(selector)
      if (element !== null) reveal(this.#panel, element, HEADER_PX)
    }
  }

  /** Until a process is expanded, it shows only its first fields and the changed ones. */
  #render(initial: InitialState, steps: readonly StepView[]): HTMLElement {
    const [id] = initial
    const { fields, previous, isDown } = stateAfter(initial, steps)
    const block = create('p', '', steps.at(-1)?.process === id ? 'acts' : '')
    block.append(create('strong', isDown ? `${id} (down)` : id))
    const isExpanded = this.#expanded.has(id)
    let room = Math.max(MIN_PROCESS_CHARS, PANEL_CHARS / this.#initial.length)
    let omitted = 0
    for (const [path, text] of fields) {
      const isChanged = previous.has(path)
      if (text === null && !isChanged) continue
      room -= ` ${path} ${text ?? ''}`.length
      if (room < 0 && !isChanged && !isExpanded) {
        omitted += 1
        continue
      }
      const old = previous.get(path)
      const field = create('span', old ? `${path} ${old} → ` : `${path} `, isChanged ? 'changed' : '')
      field.append(create('b', text ?? 'absent'))
      block.append(' ', field)
    }
    if (omitted === 0 && !isExpanded) return block
    const toggle = button(isExpanded ? 'fewer' : `${omitted} more`, () => {
      if (isExpanded) this.#expanded.delete(id)
      else this.#expanded.add(id)
      const next = this.#render(initial, steps)
      block.replaceWith(next)
      next.querySelector('button')?.focus({ preventScroll: true })
    })
    block.append(' ', toggle)
    return block
  }
}

interface ProcessState {
  readonly fields: ReadonlyMap<string, string | null>
  /** The earlier text of each field that the last step changed. */
  readonly previous: ReadonlyMap<string, string | null>
  readonly isDown: boolean
}

function stateAfter([id, initial]: InitialState, steps: readonly StepView[]): ProcessState {
  const fields = new Map(initial)
  const previous = new Map<string, string | null>()
  let isDown = false
  for (const step of steps) {
    if (step.process !== id) continue
    if (step.row.matches('.crash-step,.restart-step')) isDown = step.row.matches('.crash-step')
    for (const [path, text] of step.changes) {
      if (step === steps.at(-1)) previous.set(path, fields.get(path) ?? null)
      fields.set(path, text)
    }
  }
  return { fields, previous, isDown }
}
