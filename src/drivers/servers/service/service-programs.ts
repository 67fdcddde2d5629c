/** Finds the programs that a service file names: through the setting `bin`, or else on PATH. */
import { accessSync, constants, statSync } from 'node:fs'
import { basename, dirname, resolve } from 'node:path'
import { programPathOf } from '../../../modes/servers/settings.ts'
import { operatorCommandsOf } from '../../../modes/service/action-traits.ts'
import { rolesOf, type ServiceSpec } from '../../../modes/service/service-spec.ts'
import { EnvironmentFailure, systemReasonOf } from '../../../util/io/environment-errors.ts'
import { isExecutableFile } from '../../../util/io/executable-file.ts'
import { displayPath } from '../../../util/io/user-script-files.ts'
import { placeholdersIn } from '../../../util/placeholders.ts'
import type { ServerHost } from '../types.ts'

/** Searched after PATH, so that `node` is found wherever the lab itself runs. */
const PROGRAM_FOLDERS = [dirname(process.execPath)]

/** Returns the absolute path of each program that the service file names. Throws EnvironmentFailure if one cannot be run. */
export function findServicePrograms(
  spec: ServiceSpec,
  folder: string,
  host: Pick<ServerHost, 'settings' | 'findProgram'>,
): ReadonlyMap<string, string> {
  const roles = rolesOf(spec)
  const probes = roles.flatMap(({ ready, health, leader, settled }) => [ready, health, leader, settled])
  const servers = fixedNamesOf(roles.map(({ start }) => start))
  const tools = fixedNamesOf([
    ...roles.flatMap(({ init, setup, promote, switchover = null }) => [init, setup, promote, switchover]),
    ...roles.map(({ afterStart }) => afterStart?.command ?? null),
    ...roles.flatMap(operatorCommandsOf),
    ...probes.map((probe) => (probe?.kind === 'run' ? probe.command : null)),
    spec.setup,
    spec.client,
  ])
  const names = [...new Set([...servers, ...tools])]
  // `bin` replaces the program of `version` too, but a lab can run without that program.
  const replaceable = [...names, ...fixedNamesOf([spec.version ?? null])]
  const bin = programPathOf(host.settings)
  const given = bin === null ? new Map<string, string>() : programsAt(resolve(bin), servers, replaceable)
  const find = (name: string): string => {
    if (name.includes('/')) return requireExecutable(resolve(folder, name))
    const install = roles.find(({ start }) => start[0] === name)?.install
    return host.findProgram({ names: [name], folders: PROGRAM_FOLDERS, ...(install !== undefined && { install }) })
  }
  return new Map([...given, ...names.map((name) => [name, given.get(name) ?? find(name)] as const)])
}

/** A name with a placeholder, such as {dir}/run.sh, is left out, since it may not exist before the node is prepared. */
function fixedNamesOf(commands: readonly (readonly string[] | null)[]): string[] {
  return [...new Set(commands.flatMap((command) => command?.[0] ?? []))].filter((name) => placeholdersIn(name).length === 0)
}

/** Returns the programs that `bin` replaces. A file replaces the server, and a folder replaces each program of which it has a namesake. */
function programsAt(bin: string, servers: readonly string[], names: readonly string[]): ReadonlyMap<string, string> {
  if (isExecutableFile(bin)) {
    const server = servers.length === 1 ? servers[0] : servers.find((name) => basename(name) === basename(bin))
    if (server !== undefined) return new Map([[server, bin]])
    const started = servers.join(' and ') || 'a program whose path has a placeholder'
    throw new EnvironmentFailure(`bin=${bin} is one program, but the service file starts ${started}. Set bin to the folder of the programs`)
  }
  const found = names.map((name) => [name, resolve(bin, basename(name))] as const).filter(([, path]) => isExecutableFile(path))
  if (found.some(([name]) => servers.includes(name))) return new Map(found)
  throw new EnvironmentFailure(`bin=${bin} is neither an executable file nor a folder that holds ${servers.join(' or ') || 'the server'}`)
}

function requireExecutable(path: string): string {
  try {
    if (!statSync(path).isFile()) throw new Error('it is not a file')
    accessSync(path, constants.X_OK)
    return path
  } catch (error) {
    const advice =
      (error as NodeJS.ErrnoException).code === 'EACCES' ? 'Allow it with chmod +x' : 'Paths are relative to the folder of the service file'
    throw new EnvironmentFailure(`cannot run ${displayPath(path)}, which the service file names: ${systemReasonOf(error)}. ${advice}`)
  }
}
