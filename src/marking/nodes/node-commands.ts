/** The commands that build and start a node. A submission gives them in `node.yaml`, and a key may give defaults. */

import { statSync } from 'node:fs'
import { challenges } from '../../maelstrom/glomers-challenges.ts'
import { readTextFile } from '../../runner/text-file.ts'
import { systemReasonOf } from '../../util/io/environment-errors.ts'
import { rawPath } from '../../util/io/raw-paths.ts'
import { UsageError } from '../../util/usage-error.ts'
import { type Field, readYaml, YamlFileError } from '../../util/yaml-reader.ts'

export const NODE_FILE = 'node.yaml'

export interface NodeCommands {
  readonly build?: string
  readonly run?: string
}

/** The commands of a submission by challenge (`3c`) or by group of challenges (`3`). The general ones are under the empty name. */
export type CommandTable = ReadonlyMap<string, NodeCommands>

const MAX_FILE_BYTES = 65_536
const CHALLENGES_AND_GROUPS = [...new Set([...challenges.keys()].flatMap((id) => [id.charAt(0), id]))]

/** Reads a small YAML file with `read`. Throws UsageError that begins with `name` and the line. */
export function readYamlFile<T>(path: string, name: string, read: (root: Field) => T): T {
  try {
    const stats = statSync(rawPath(path), { throwIfNoEntry: false })
    if (stats === undefined) throw new Error('there is no such file')
    if (!stats.isFile() || stats.size > MAX_FILE_BYTES) throw new Error(`it must be a text file of at most ${MAX_FILE_BYTES} bytes`)
    return read(readYaml(yamlTextOf(path)))
  } catch (error) {
    throw new UsageError(error instanceof YamlFileError ? `${name}:${error.line}: ${error.message}` : `${name}: ${systemReasonOf(error)}`)
  }
}

export function yamlTextOf(path: string): string {
  return readTextFile(path).replace(/^\ufeff/, '')
}

export function readNodeFile(path: string): CommandTable {
  return readYamlFile(path, NODE_FILE, (root) => {
    if (!root.hasKeys) root.fail('it needs a line such as run: python3 node.py')
    const fields = root.map('keys', ['build', 'run', 'challenges'])
    const special = fields.get('challenges')?.map('challenges such as 3c, each with its commands', CHALLENGES_AND_GROUPS) ?? []
    const entries = [...special].map(([id, field]) => [id, commandsIn(field.map('run: COMMAND', ['build', 'run']))] as const)
    return new Map([['', commandsIn(fields)], ...entries])
  })
}

/** An empty `build` means that there is nothing to build. */
export function commandsIn(fields: ReadonlyMap<string, Field>): NodeCommands {
  const [build, run] = [fields.get('build'), fields.get('run')]
  const isBlank = (field: Field): boolean => !field.isText && !field.isList && !field.hasKeys
  return {
    ...(build !== undefined && { build: isBlank(build) ? '' : build.text('a shell command, such as go build -o node .').trim() }),
    ...(run !== undefined && { run: run.text('a shell command, such as python3 node.py').trim() }),
  }
}

/** Returns the most specific commands for a challenge. A submission with its own `run` does not inherit the key's `build`. */
export function commandsFor(id: string, table: CommandTable, defaults: NodeCommands): NodeCommands {
  const own = { ...table.get(''), ...table.get(id.charAt(0)), ...table.get(id) }
  return own.run === undefined ? { ...defaults, ...own } : own
}
