/** Writes a script as a lab file. */
import { stringify } from 'yaml'
import type { Settings } from '../../protocol/mode.ts'
import { whyUnknownCheck } from '../language/lab-file/added-checks.ts'
import { optionsFromSettings } from '../run/options-from-settings.ts'
import { labContext } from '../suites/lab-loader.ts'
import type { Recording } from './recording.ts'
import type { Script } from './script.ts'
import type { Command } from './script-commands.ts'
import type { Violation } from './violation.ts'

/** A lab whose steps take longer gets its own time limit. */
const LONG_MS = 30_000

/** Returns the front matter that gives the recorded cluster, without the settings that have their defaults. */
export function frontMatterOf({ mode, settings, seed }: Recording): Settings {
  const preset = settings.preset === undefined ? [] : [{ name: 'preset', value: settings.preset }]
  const defaults = optionsFromSettings(mode, []).settings
  const ofPreset = optionsFromSettings(mode, preset).settings
  const changed = Object.entries(settings).filter(
    ([name, value]) => name !== 'mode' && value !== (name === 'preset' ? defaults : ofPreset)[name],
  )
  return { mode: mode.source?.path ?? mode.name, ...Object.fromEntries(changed), seed: String(seed) }
}

export function labText(
  front: Settings,
  { mode }: Recording,
  goals: readonly Violation[],
  script: Script,
  commands: readonly Command[],
): string {
  const checks = [...new Set(goals.map(({ check }) => check))]
  const added = checks.filter((name) => !/\s/.test(name) && whyUnknownCheck(name, mode, labContext.checkers ?? []) === null)
  const totalMs = script.lines.reduce((sum, { pauseMs, beginMs, endMs }) => sum + pauseMs + endMs - beginMs, script.tailMs)
  const header = {
    ...front,
    ...(front.bug !== undefined && { 'excuse-bug': 'false' }),
    ...(added.length > 0 && { checks: added.join(', ') }),
    ...(totalMs > LONG_MS && { limit: `${Math.ceil((4 * totalMs) / 1000)}s` }),
  }
  const steps = commands.map(({ text, mayFail }) => `> ${text}\n${mayFail ? '*\n' : ''}`).join('')
  return `---\n${stringify(header, { schema: 'failsafe', lineWidth: 0 })}---\n# Regression test: ${checks.join(', ')}\n\n\`\`\`lab\n${steps}\`\`\`\n`
}
