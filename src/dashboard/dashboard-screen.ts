/** Draws the dashboard with blessed. Every snapshot redraws all panes, and blessed writes only the cells that changed. */
import type { ReadStream, WriteStream } from 'node:tty'
import blessed, { type Widgets } from 'blessed'
import type { AttachSnapshot, DashboardScene } from '../lab/attach/attach-protocol.ts'
import { healthTimelineRows } from '../tui/panes/health-timeline.ts'
import type { Area } from '../tui/screen/types.ts'
import { type Style, type StyledRow, span } from '../tui/style/styled-text.ts'
import type { TerminalTheme } from '../tui/style/theme.ts'
import { suspendProcessGroup } from '../tui/terminal/terminal.ts'
import { toBlessedText } from './blessed-text.ts'
import { latencyTitle, throughputTitle } from './charts/activity-titles.ts'
import { LineChart } from './charts/line-chart.ts'
import { type GaugeCurves, type GaugeName, ResourceHistory } from './charts/resource-history.ts'
import { throughputSeries } from './charts/time-series.ts'
import { type DashboardLayout, dashboardLayout, MIN_TERMINAL_SIZE } from './layout.ts'
import { formatRate, LIST_PANES, ruledRows } from './panes/list-panes.ts'
import { maxScroll, nodeTableRows } from './panes/node-table.ts'
import { keyHelpRow, type TitleView, titleRows } from './panes/title-bar.ts'

export interface DashboardScreenOptions {
  readonly input: ReadStream
  readonly output: WriteStream
  readonly theme: TerminalTheme
  leave(): void
  pause(): void
}

const panes = ['title', 'nodes', 'messages', 'faults', 'log', 'healthTimeline', 'keys'] as const
type PaneName = (typeof panes)[number]
const charts = ['throughput', 'latency', 'cpu', 'memory', 'lag'] as const
type ChartName = (typeof charts)[number]

const SCROLL_KEYS: readonly (readonly [keys: readonly string[], step: number])[] = [
  [['down', 'j'], 1],
  [['up', 'k'], -1],
  [['pagedown'], 10],
  [['pageup'], -10],
  [['home', 'g'], Number.NEGATIVE_INFINITY],
  [['end', 'S-g'], Number.POSITIVE_INFINITY],
]
/** A chart at least this wide shows two minutes; a narrower one shows one minute. */
const LONG_CHART_COLUMNS = 50

/** Delay before retrying a draw while the terminal's output buffer is not empty. */
const REDRAW_RETRY_MS = 50

export class DashboardScreen {
  readonly #output: WriteStream
  readonly #screen: Widgets.Screen
  readonly #theme: TerminalTheme
  readonly #boxes: Readonly<Record<PaneName, Widgets.BoxElement>>
  readonly #charts: Readonly<Record<ChartName, LineChart>>
  readonly #history = new ResourceHistory()
  #layout: DashboardLayout | null = null
  /** The terminal size and node count for which the layout was computed. */
  #layoutKey = ''
  #view: TitleView = { hello: null, scene: null, note: null, silentSeconds: 0, paused: false }
  #lastRecorded: DashboardScene | null = null
  #scroll = 0
  #retryTimer: NodeJS.Timeout | null = null

  constructor({ input, output, theme, leave, pause }: DashboardScreenOptions) {
    const { style } = theme
    this.#output = output
    this.#theme = theme
    this.#screen = blessed.screen({
      input,
      output,
      // Always use this terminal type: blessed fails on some others (screen-256color), or uses fewer features with them.
      terminal: 'xterm-256color',
      forceUnicode: !style.ascii,
      fullUnicode: !style.ascii,
      smartCSR: false,
      title: 'splitbrain top',
    })
    this.#screen.program.hideCursor()
    const chart = (): LineChart => new LineChart(this.#screen, theme)
    this.#charts = { throughput: chart(), latency: chart(), cpu: chart(), memory: chart(), lag: chart() }
    const box = (): Widgets.BoxElement => blessed.box({ parent: this.#screen, wrap: false, tags: false })
    this.#boxes = { title: box(), nodes: box(), messages: box(), faults: box(), log: box(), healthTimeline: box(), keys: box() }
    this.#screen.key(['q', 'escape', 'C-c'], leave)
    this.#screen.key(['space', 'p'], pause)
    this.#screen.key(['C-l'], () => this.repaint())
    this.#screen.key(['C-z'], () => this.#suspend())
    for (const [keys, step] of SCROLL_KEYS) this.#screen.key([...keys], () => this.#scrollBy(step))
    this.#screen.on('resize', () => this.repaint())
  }

  get #style(): Style {
    return this.#theme.style
  }

  /** Adds a snapshot to the resource history. Also called while the display is frozen, so that the charts have no gap afterwards. */
  record({ folder, scene }: Pick<AttachSnapshot, 'folder' | 'scene'>): void {
    if (scene !== this.#lastRecorded) this.#history.add(folder, scene)
    this.#lastRecorded = scene
  }

  show(view: TitleView): void {
    this.#view = view
    this.#draw()
  }

  close(): void {
    clearTimeout(this.#retryTimer ?? undefined)
    this.#screen.destroy()
  }

  /**
   * Suspends on ctrl-z in the same way as the lab's TUI. The handler of the blessed library stops only this process, and hangs if the OS
   * ignores the signal.
   */
  #suspend(): void {
    const { program } = this.#screen
    const output = this.#output
    const { write } = output
    // Write unbuffered while pausing. blessed would hold the writes until the next tick, when `pause` has already muted its output.
    program.flush()
    program.useBuffer = false
    program.pause()
    program.useBuffer = true
    const resumed = (): void => {
      program.resume()
      this.repaint()
    }
    write.call(output, '', 'utf8', () => suspendProcessGroup(resumed))
  }

  repaint(): void {
    this.#layoutKey = ''
    this.#screen.alloc()
    this.#draw()
  }

  #scrollBy(step: number): void {
    const { scene } = this.#view
    const rows = (this.#layout?.nodes.rows ?? 0) - (this.#layout?.ruled === true ? 1 : 0)
    const maxOffset = maxScroll(scene?.nodes.length ?? 0, rows)
    this.#scroll = Math.min(maxOffset, Math.max(0, this.#scroll + step))
    this.#draw()
  }

  /** Draws the current view. Frames are skipped while the terminal has not yet accepted the previous output. */
  #draw(): void {
    clearTimeout(this.#retryTimer ?? undefined)
    this.#retryTimer = this.#output.writableLength === 0 ? null : setTimeout(() => this.#draw(), REDRAW_RETRY_MS)
    if (this.#retryTimer !== null) return
    this.#updateLayout()
    const { scene } = this.#view
    const layout = this.#layout
    if (layout === null)
      this.#setPane('title', [[span(`"top" needs ${MIN_TERMINAL_SIZE.columns} columns and ${MIN_TERMINAL_SIZE.rows} rows; q quits`)]])
    else {
      this.#setPane('title', titleRows(this.#view, layout.title.columns, this.#style))
      this.#setPane('keys', [keyHelpRow(layout.keys.columns, this.#style)])
      if (scene !== null) this.#drawPanes(scene, layout)
    }
    this.#screen.render()
  }

  #drawPanes(scene: DashboardScene, layout: DashboardLayout): void {
    const { nodes, healthTimeline, ruled } = layout
    const style = this.#style
    this.#drawCharts(scene, layout)
    const scrolled = (area: Area): readonly StyledRow[] => nodeTableRows(scene, area, this.#scroll, style)
    this.#setPane('nodes', ruled ? ruledRows('nodes', nodes, style, scrolled) : scrolled(nodes))
    for (const [name, title, draw] of LIST_PANES) {
      const area = layout[name]
      if (area !== null)
        this.#setPane(
          name,
          ruledRows(title, area, style, (inside) => draw(scene, inside, style)),
        )
    }
    this.#setPane('healthTimeline', healthTimelineRows(scene, healthTimeline.columns, style))
  }

  #setPane(name: PaneName, rows: readonly StyledRow[]): void {
    this.#boxes[name].setContent(toBlessedText(rows, this.#style))
  }

  #drawCharts({ throughput, nowNs }: DashboardScene, layout: DashboardLayout): void {
    const seconds = layout.throughput.columns >= LONG_CHART_COLUMNS ? 121 : 61
    const { ok, failed, p50, p99 } = throughputSeries(throughput, nowNs, seconds)
    this.#charts.throughput.draw(
      [throughputTitle(throughput)],
      [
        { series: failed, colour: 'red' },
        { series: ok, colour: 'cyan' },
      ],
    )
    this.#charts.latency.draw(
      [latencyTitle(throughput)],
      [
        { series: p50, colour: 'cyan' },
        { series: p99, colour: 'yellow' },
      ],
    )
    const drawGauge = (name: ChartName, label: string, of: GaugeName): void => {
      if (layout[name] === null) return
      const { highest, mean, now } = this.#history.curves(of, nowNs, seconds)
      this.#charts[name].draw(
        gaugeTitles(now).map((words) => `${label}: ${words}`),
        [
          { series: mean, colour: 'cyan' },
          { series: highest, colour: 'magenta' },
        ],
      )
    }
    drawGauge('cpu', 'cpu, %', 'cpu')
    drawGauge('memory', 'memory, MB', 'memory')
    drawGauge('lag', this.#history.backlogName, 'behind')
  }

  #updateLayout(): void {
    const [columns, rows] = [Number(this.#screen.width), Number(this.#screen.height)]
    const nodes = this.#view.scene?.nodes.length ?? 5
    const layoutKey = `${columns} ${rows} ${nodes} ${this.#view.scene === null}`
    if (layoutKey === this.#layoutKey) return
    this.#layoutKey = layoutKey
    this.#layout = dashboardLayout(columns, rows, nodes)
    for (const name of panes) this.#placePane(name, columns)
    for (const name of charts) this.#charts[name].place(this.#view.scene === null ? null : (this.#layout?.[name] ?? null))
  }

  #placePane(name: PaneName, columns: number): void {
    const box = this.#boxes[name]
    const isAlwaysShown = name === 'title' || name === 'keys'
    const line = name === 'title' ? { left: 0, top: 0, columns, rows: 1 } : null
    const area = this.#layout === null ? line : this.#layout[name]
    if (area === null || (this.#view.scene === null && !isAlwaysShown)) {
      box.hide()
      return
    }
    Object.assign(box, { left: area.left, top: area.top, width: area.columns, height: area.rows })
    box.show()
  }
}

function gaugeTitles(now: GaugeCurves['now']): readonly string[] {
  if (now === null) return ['-']
  const text = `${formatGauge(now.highest)} (${now.node}), mean ${formatGauge(now.mean)}`
  return [`highest ${text}`, text]
}

function formatGauge(value: number): string {
  return Number.isInteger(value) ? String(value) : formatRate(value)
}
