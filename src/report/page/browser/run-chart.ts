/** The cursor on the chart of the whole run, which a click on the chart moves. */
import type { RunCursor } from '../../recording/picture/played-run.ts'
import type { AxisData } from '../script-data.ts'
import { find } from './dom.ts'

class RunChart implements RunCursor {
  atNs: number | null = null
  readonly #listeners: ((atNs: number) => void)[] = []

  constructor(chart: HTMLElement) {
    const { left, width, endNs } = JSON.parse(chart.dataset.axis ?? '') as AxisData
    const svg = find<SVGSVGElement>(chart, 'svg')
    this.onMove((atNs) => placeCursorLine(chart, String(left + width * Math.min(1, atNs / endNs))))
    svg.addEventListener('click', ({ clientX, clientY }) => {
      const { x } = new DOMPoint(clientX, clientY).matrixTransform(svg.getScreenCTM()?.inverse())
      this.moveTo(Math.max(0, Math.min(1, (x - left) / width)) * endNs)
    })
  }

  moveTo(atNs: number): void {
    this.atNs = atNs
    for (const listener of this.#listeners) listener(atNs)
  }

  onMove(listener: (atNs: number) => void): void {
    this.#listeners.push(listener)
  }
}

const element = document.querySelector<HTMLElement>('#timeline [data-axis]')
export const runChart: RunCursor | null = element === null ? null : new RunChart(element)

export function placeCursorLine(chart: Element, x: string): void {
  const line = find<SVGLineElement>(chart, '.cursor')
  line.setAttribute('x1', x)
  line.setAttribute('x2', x)
  line.removeAttribute('display')
}
