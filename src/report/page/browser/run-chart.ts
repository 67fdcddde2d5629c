/** Converts between times and positions on the chart of the whole run. */
import type { AxisData } from '../script-data.ts'
import { find } from './dom.ts'

export interface RunChart {
  showCursor(atNs: number): void
  onClick(listener: (atNs: number) => void): void
}

export function findRunChart(): RunChart | null {
  const chart = document.querySelector<HTMLElement>('#timeline [data-axis]')
  if (chart === null) return null
  const { left, width, endNs } = JSON.parse(chart.dataset.axis ?? '') as AxisData
  const svg = find<SVGSVGElement>(chart, 'svg')
  return {
    showCursor: (atNs) => placeCursorLine(chart, String(left + width * Math.min(1, atNs / endNs))),
    onClick(listener) {
      svg.addEventListener('click', ({ clientX, clientY }) => {
        const { x } = new DOMPoint(clientX, clientY).matrixTransform(svg.getScreenCTM()?.inverse())
        listener(((x - left) / width) * endNs)
      })
    },
  }
}

export function placeCursorLine(chart: Element, x: string): void {
  const line = find<SVGLineElement>(chart, '.cursor')
  line.setAttribute('x1', x)
  line.setAttribute('x2', x)
  line.removeAttribute('display')
}
