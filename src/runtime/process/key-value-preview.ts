/** Shortens a node's local value of a key (the response to `peek`), so that it can be sent with every status report. */
import type { ActorAlias, StoredVersion } from '../../protocol/display-types.ts'
import { fields, text } from '../../util/schema.ts'
import type { WatchedKey } from './ipc-messages.ts'

/** No view shows more characters of a value than this. */
const MAX_VALUE_CHARS = 80
/** Enough for the vector clock of a key that 16 nodes have coordinated. */
const MAX_CLOCK_CHARS = 200
/** The picture has room for no more versions of one node. */
const MAX_VERSIONS = 6

const isAlias = fields<ActorAlias>({ actor: text, node: text })

/** Converts a `peek` response for the status report. Returns null if the machine stores no keys. */
export function toWatchedKey(key: string, answer: unknown): WatchedKey | null {
  if (typeof answer !== 'object' || answer === null || !('value' in answer)) return null
  const { value, hinted = null, elsewhere = false, versions, siblings } = answer as Readonly<Record<string, unknown>>
  const preview = { key, value: truncate(value), hinted: truncate(hinted), elsewhere: elsewhere === true }
  return Array.isArray(versions) ? { ...preview, versions: newestVersions(versions, siblings) } : preview
}

/** The answer's own list may be truncated too, and then only `siblings` has the number. */
function newestVersions(versions: readonly unknown[], siblings: unknown): readonly StoredVersion[] {
  const newest = versions.slice(-MAX_VERSIONS).flatMap(versionPreview)
  const older = Math.max(versions.length, typeof siblings === 'number' ? siblings : 0) - newest.length
  return newest.map((version, at) => (at === 0 && older > 0 ? { ...version, older } : version))
}

function versionPreview(version: unknown): StoredVersion[] {
  const { value, dot, clock, from, hasOwnClock, wallMs, alias }: Record<string, unknown> = Object(version)
  if (typeof dot !== 'string') return []
  const order: Partial<StoredVersion> = { ...(hasOwnClock === true && { hasOwnClock }), ...(typeof wallMs === 'number' && { wallMs }) }
  const aliased = isAlias(alias) && { alias: alias as ActorAlias }
  return [
    {
      value: truncate(value),
      dot,
      clock: truncate(clock, MAX_CLOCK_CHARS) ?? '',
      from: from === 'hint' ? 'hint' : 'own',
      ...order,
      ...aliased,
    },
  ]
}

function truncate(value: unknown, maxChars = MAX_VALUE_CHARS): string | null {
  if (typeof value !== 'string') return null
  return value.length <= maxChars ? value : `${value.slice(0, maxChars - 1)}…`
}
