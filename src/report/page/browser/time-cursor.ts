/** The current step of a trace view, which its timeline, diagram and state panel all show. */
import type { TraceData } from '../script-data.ts'
import { create, find, findAll, liveText, reveal } from './dom.ts'
import { ProcessStates } from './process-states.ts'
import { placeCursorLine, runChart } from './run-chart.ts'
import { readSteps, type StepView } from './steps.ts'

const DIAGRAM_HEADER_PX = 28

export class TimeCursor {
  readonly steps: readonly StepView[]
  readonly status = liveText('', 'status')
  readonly #view: HTMLElement
  readonly #states: ProcessStates | null
  #current: StepView

  constructor(view: HTMLElement) {
    const data = JSON.parse(view.dataset.trace ?? '') as TraceData
    this.steps = readSteps(view, data)
    const opening = this.steps[data.opensAt]
    if (opening === undefined) throw new Error(`the trace has no step ${data.opensAt}`)
    const panel = view.querySelector<HTMLElement>('.states')
    this.#view = view
    this.#states = panel === null ? null : new ProcessStates(panel, data.states)
    this.#current = opening
  }

  get current(): StepView {
    return this.#current
  }

  moveTo(step: StepView): void {
    this.#select(step)
    if (step.atNs !== null) runChart?.moveTo(step.atNs)
  }

  /** Shows the step that is nearest to the run's cursor, unless the trace has its own times. The run's cursor stays where it is. */
  follow(timeNs: number): void {
    if (this.#current.atNs === null || this.#current.atNs === timeNs) return
    const step = this.#nearest(({ atNs }) => Math.abs((atNs ?? 0) - timeNs))
    if (step !== this.#current) this.#select(step)
  }

  moveBy(count: number): void {
    const shown = this.#shownSteps()
    const wanted = shown.indexOf(this.#current) + count
    const step = shown[Math.max(0, Math.min(shown.length - 1, wanted))]
    if (step !== undefined) this.moveTo(step)
  }

  moveToNearest(distance: (step: StepView) => number): void {
    this.moveTo(this.#nearest(distance))
  }

  /** Draws this view, but not the run's chart, which all views share. */
  draw(): void {
    const { row, index, percent } = this.#current
    row.classList.add('now')
    for (const { classList, dataset } of findAll<SVGElement>(this.#view, '.arrow')) {
      classList.toggle('near', [dataset.from, dataset.to].includes(String(index)))
    }
    placeCursorLine(find(this.#view, '.strip'), `${percent}%`)
    const shown = this.#shownSteps()
    const position = `row ${shown.indexOf(this.#current) + 1} of ${shown.length}`
    const spoken = create('span', `: ${find(row, '.main').textContent}`, 'unseen')
    this.status.replaceChildren(position, spoken)
    reveal(find(this.#view, '.diagram'), row, DIAGRAM_HEADER_PX)
    this.#states?.showAfter(this.steps.slice(0, index + 1))
  }

  #select(step: StepView): void {
    this.#current.row.classList.remove('now')
    this.#current = step
    this.draw()
  }

  #nearest(distance: (step: StepView) => number): StepView {
    const shown = this.#shownSteps()
    return shown.reduce((best, step) => (distance(step) < distance(best) ? step : best), shown[0] ?? this.#current)
  }

  #shownSteps(): readonly StepView[] {
    if (this.#view.querySelector('.show-routine:checked') !== null) return this.steps
    return this.steps.filter(({ row }) => !row.matches('.routine'))
  }
}
