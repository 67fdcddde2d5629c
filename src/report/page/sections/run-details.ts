/** Report section with the run's settings, event log and program version. */
import { plural } from '../../../util/plural.ts'
import type { ReportData } from '../../recording/model.ts'
import { simulationOf } from '../../recording/recorded-simulation.ts'
import type { Simulation } from '../../result.ts'
import { formatRunTime } from '../charts/time-axis.ts'
import { EMPTY_HTML, type Html, html, MAX_LINE_CHARS, truncateText } from '../html.ts'

export function runDetailsSection({ story, result, name, unread }: ReportData): Html {
  const { seed, settings: given, serverVersion } = story.started
  // Show the seed that the run really used in place of the given `seed` setting, since reproducing the run needs it.
  const settings = Object.entries(seed === null || !('seed' in given) ? given : { ...given, seed: String(seed) })
  const setByLab = new Set(Object.keys(result?.settings ?? {}))
  return html`<section id="facts" aria-labelledby="facts-title"><h2 id="facts-title">The run in detail</h2>
${serverVersion === undefined ? null : html`<p>Server version: <code>${truncateText(serverVersion, MAX_LINE_CHARS)}</code></p>`}
${story.told.map(({ atNs, text, stderr }) => (stderr === undefined ? EMPTY_HTML : html`<details open=""><summary><span class="when">${formatRunTime(atNs)}</span> ${truncateText(text, MAX_LINE_CHARS)}</summary><pre>${truncateText(stderr.join('\n'), 20 * MAX_LINE_CHARS)}</pre></details>`))}
<details><summary>Settings</summary><table><tbody>${settings.map(
    ([setting, value]) => html`<tr><th scope="row">${setting}</th><td>${value}${setByLab.has(setting) ? ' (set by the lab)' : ''}</td></tr>
`,
  )}</tbody></table></details>
<details><summary>Event log</summary><ul class="told">${story.told.map(
    ({ atNs, text }) => html`<li><span class="when">${formatRunTime(atNs)}</span> ${truncateText(text, MAX_LINE_CHARS)}</li>
`,
  )}</ul>${story.toldLeft > 0 ? html`<p class="note">Not shown: ${plural(story.toldLeft, 'older line')}.</p>` : EMPTY_HTML}</details>
<p class="note">Run folder <code>${name}</code>${versionSuffix(result)}.${simulationSentence(simulationOf({ result, story }))}${unread > 0 ? ` ${unread} ${unread === 1 ? 'line of its files was' : 'lines of its files were'} torn or unreadable.` : ''}</p>
</section>`
}

function simulationSentence(simulation: Simulation | undefined): string {
  if (simulation === undefined) return ''
  const { timing, hash } = simulation
  return ` It ran on a simulated computer with timing ${timing}${hash === undefined ? '' : `, and its hash is ${hash}`}.`
}

function versionSuffix(result: ReportData['result']): string {
  if (result?.version === undefined) return ''
  return `, splitbrain ${result.version}${result.node === undefined ? '' : `, Node ${result.node}`}${result.platform === undefined ? '' : `, ${result.platform}`}`
}
