/** Report section with the throughput and latency plots. Observable Plot draws them, and the page's CSS colours them. */
import { areaY, dot, gridY, lineY, type Markish, plot, rectY, ruleX, ruleY } from '@observablehq/plot'
import { VIRTUAL_TIME_NOTE } from '../../formats/simulation-phrases.ts'
import type { ReportData, ThroughputBucket } from '../../recording/model.ts'
import { simulationOf } from '../../recording/recorded-simulation.ts'
import { describeShortfall } from '../../recording/stored-figures.ts'
import { SvgDocument, svgToHtml } from '../charts/svg-dom.ts'
import { GUTTER, PICTURE_WIDTH } from '../charts/time-axis.ts'
import { EMPTY_HTML, type Html, html } from '../html.ts'

const HEIGHT = 170
/** The layers of the throughput plot, lowest first. */
const OUTCOMES = ['ok', 'fail', 'info'] as const

export function throughputLatencySection({ pace, story, endNs, result }: ReportData): Html {
  if (pace.every(({ ok, fail, info }) => ok + fail + info === 0)) return EMPTY_HTML
  const faults = story.marks.filter(({ kind }) => kind === 'fault').map(({ atNs }) => atNs / 1e9)
  const marks = faults.length > 60 ? [] : [ruleX(faults, { stroke: 'var(--fault)', strokeDasharray: '2,3', strokeOpacity: 0.7 })]
  const note =
    simulationOf({ result, story }) === undefined
      ? EMPTY_HTML
      : html`<p class="note">${VIRTUAL_TIME_NOTE} These plots show only the effects of the load, the faults and the protocol.</p>`
  const shortfall = result ? result.shortfall : story.shortfall
  const behind = shortfall && html`<p class="note">${describeShortfall(shortfall)}</p>`
  return html`<section id="load" aria-labelledby="load-title"><h2 id="load-title">Throughput and latency</h2>${note}${behind ?? EMPTY_HTML}
<figure><figcaption>The clients' operations that ended, per second, without the checker's reads: <span class="key key-ok">ok</span> <span class="key key-fail">fail, on top of it</span> <span class="key key-info">unknown, on top of both</span></figcaption>
${throughput(pace, endNs, marks)}</figure>
${
  pace.every(({ p50Ms }) => p50Ms === null)
    ? EMPTY_HTML
    : html`<figure><figcaption>Latency of ok operations, in milliseconds: median as a line, 99th percentile dashed</figcaption>
${latency(pace, endNs, marks)}</figure>`
}
</section>`
}

function throughput(pace: readonly ThroughputBucket[], endNs: number, marks: readonly Markish[]): Html {
  const layers = OUTCOMES.map((outcome, at) => {
    const columns = pace
      .filter((bucket) => bucket[outcome] > 0)
      .map((bucket) => {
        const seconds = Math.max(1e-3, (bucket.toNs - bucket.fromNs) / 1e9)
        const low = OUTCOMES.slice(0, at).reduce((sum, below) => sum + bucket[below], 0) / seconds
        return { from: bucket.fromNs / 1e9, to: bucket.toNs / 1e9, low, high: low + bucket[outcome] / seconds }
      })
    return rectY(columns, { x1: 'from', x2: 'to', y1: 'low', y2: 'high', fill: `var(--${outcome})`, insetRight: 0.5 })
  })
  const baseline = ruleY([0], { stroke: 'currentColor', strokeOpacity: 0.5 })
  return draw('Operations per second', endNs, { label: 'operations / s', nice: true }, [...layers, baseline, ...marks])
}

function latency(pace: readonly ThroughputBucket[], endNs: number, marks: readonly Markish[]): Html {
  const points = pace.map(({ fromNs, toNs, p50Ms, p99Ms }) => ({
    at: (fromNs + toNs) / 2e9,
    p50: p50Ms === null ? Number.NaN : Math.max(p50Ms, 0.01),
    p99: p99Ms === null ? Number.NaN : Math.max(p99Ms, 0.01),
  }))
  const answered = points.filter(({ p50 }) => Number.isFinite(p50))
  return draw('Latency', endNs, { label: 'ms', type: 'log', nice: true, ticks: 4, tickFormat: (value: number) => String(value) }, [
    areaY(points, { x: 'at', y1: 'p50', y2: 'p99', fill: 'var(--ok)', fillOpacity: 0.18 }),
    lineY(points, { x: 'at', y: 'p99', stroke: 'currentColor', strokeDasharray: '4,3', strokeWidth: 1 }),
    lineY(points, { x: 'at', y: 'p50', stroke: 'var(--ok-line)', strokeWidth: 2 }),
    // Draw dots as well as the line, because a point without neighbours gets no line segment and would be invisible.
    dot(answered, { x: 'at', y: 'p50', r: 1.8, fill: 'var(--ok-line)' }),
    dot(answered, { x: 'at', y: 'p99', r: 1.4, fill: 'currentColor' }),
    ...marks,
  ])
}

function draw(label: string, endNs: number, y: Readonly<Record<string, unknown>>, marks: readonly Markish[]): Html {
  const picture = plot({
    document: new SvgDocument(),
    width: PICTURE_WIDTH,
    height: HEIGHT,
    marginLeft: GUTTER,
    marginRight: 12,
    className: 'plot',
    ariaLabel: label,
    x: { domain: [0, Math.max(endNs / 1e9, 1e-3)], label: 'seconds', ticks: 10 },
    y,
    marks: [gridY({ strokeOpacity: 0.15 }), ...marks],
  })
  return html`<div class="scroll" tabindex="0" role="region" aria-label="${label}, scrolls sideways">${svgToHtml(picture)}</div>`
}
