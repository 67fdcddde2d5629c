/** Asks a server's program for its version. */
import { excerpt } from '../../util/yaml-reader.ts'
import type { Host } from './host.ts'
import { MAX_OUTPUT_CHARACTERS } from './process/program-runner.ts'
import type { ServerSystem } from './types.ts'

/** The cluster's start waits for the answer, so a command that hangs delays it by at most this long. */
const VERSION_TIMEOUT_MS = 5_000
const MAX_VERSION_LENGTH = 200

/** Resolves to the first line that the system's version command prints. Never rejects: a command that fails gives undefined. */
export async function askVersion(host: Host, system: ServerSystem): Promise<string | undefined> {
  const id = host.nodes.find((node) => system.servesClients?.(node) !== false)
  if (id === undefined || system.versionCommand === undefined) return undefined
  const result = await host.run(id, system.versionCommand(id), { isQuery: true, timeoutMs: VERSION_TIMEOUT_MS }).catch(() => null)
  if (result?.code !== 0) return undefined
  // Some programs, such as `java` and `nginx`, print their version to standard error.
  const printed = result.stdout.trim() === '' ? result.output : result.stdout
  // Only the end of a longer output is kept, so its first line is unknown.
  if (printed.length >= MAX_OUTPUT_CHARACTERS) return undefined
  const [line = ''] = host.secrets.mask(printed).trim().split('\n')
  return line === '' ? undefined : excerpt(line.trim(), MAX_VERSION_LENGTH)
}
