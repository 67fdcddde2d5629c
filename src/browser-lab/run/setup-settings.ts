/** Checks the settings that a link names, before any node starts. */
import { describeProblemWithoutColumn } from '../../language/parser/parse-errors.ts'
import { completeSettings, findSettingsConflict } from '../../language/setting-parser.ts'
import { loadMode } from '../../modes/load-mode.ts'
import { initialNodeIds } from '../../protocol/endpoint-ids.ts'
import type { Mode } from '../../protocol/mode.ts'
import { whyNotNodes } from './page-rules.ts'
import { LIMITS, Refused, type Settings } from './recording.ts'

/** Rejects with Refused unless the page can start this cluster. `mode` must be one that the page has. */
export async function checkSettings(mode: string, settings: Settings): Promise<void> {
  const why = whyNotSettings(await loadMode(mode), settings)
  if (why !== null) throw new Refused(`Correct the settings of ${mode} mode in the link, after the #: ${why}`)
}

function whyNotSettings(mode: Mode, settings: Settings): string | null {
  const given = Object.entries(settings).map(([name, value]) => ({ name, value }))
  const completed = completeSettings(mode, given)
  if (!completed.ok) return describeProblemWithoutColumn(completed.error)
  const nodes = Number(completed.value.nodes)
  const why = whyNotNodes(nodes) ?? findSettingsConflict(mode, completed.value)
  if (why !== null) return why
  const processes = initialNodeIds(mode, nodes, completed.value).length + (mode.topology?.helpers?.(completed.value).length ?? 0)
  return processes > LIMITS.processes ? `they need ${processes} processes, but the page runs at most ${LIMITS.processes}` : null
}
