/** Cluster status text that both the lab's screen and the dashboard show. */
import { type FaultTimer, formatTimeLeft } from '../../events/fault-timers.ts'
import type { NodeScene, Scene } from '../../events/scene/scene.ts'
import { formatSpeed } from '../../util/lab-time.ts'
import { ellipsize, printable } from '../../util/text-width.ts'
import { glyphFor } from '../style/glyphs.ts'
import { fitRow, type Style, type StyledRow, span } from '../style/styled-text.ts'

export function localFaultText({ disk, clock }: Pick<NodeScene, 'disk' | 'clock'>): string {
  return [...(disk === null ? [] : [`disk ${disk}`]), ...(clock === null ? [] : [`clock ${clock}`])].map(printable).join(', ')
}

/** Returns `leader n2` or `no leader`, and `term 3` if there is a term. Uses the mode's own words for "leader" and "term". */
export function leaderAndTerm({ leader, term, leaderLabels }: Pick<Scene, 'leader' | 'term' | 'leaderLabels'>): readonly string[] {
  return [
    leader === null ? `no ${leaderLabels.lead}` : `${leaderLabels.lead} ${leader}`,
    ...(term === null ? [] : [`${leaderLabels.term} ${term}`]),
  ]
}

/** Says that `speed` or a busy machine slows lab time. Each part ends in a separator, since another label follows. */
export function labTimeSpans(speed: number | undefined, pace: number | undefined, style: Style): StyledRow {
  return [
    ...(speed === undefined ? [] : [span(` ${speedLabel(speed)} `, 'reverse'), span(' ')]),
    ...(pace === undefined ? [] : [span(`time slowed to ${pace}`, 'warn'), span(` ${glyphFor('dot', style)} `, 'dim')]),
  ]
}

function speedLabel(speed: number): string {
  return speed === 0 ? 'time stopped' : `speed ${formatSpeed(speed)}`
}

/** Shortens the fault's name and not its time. */
export function timerRow(timer: FaultTimer, nowNs: number, columns: number, style: Style): StyledRow {
  const end = ` ends in ${formatTimeLeft(timer, nowNs)}`
  const name = ellipsize(`${glyphFor('undone', style)} ${printable(timer.fault)}`, Math.max(1, columns - end.length))
  return fitRow([span(`${name}${end}`)], columns)
}
