/** `splitbrain new --service FILE`: writes a commented service file, and beside it the toy server and client that it runs. */
import { lstatSync, readFileSync } from 'node:fs'
import { basename, dirname, extname, join } from 'node:path'
import { isServicePath } from '../modes/mode-path.ts'
import { packagePath } from '../package.ts'
import { commandHint } from '../util/io/command-hint.ts'
import { UsageError } from '../util/usage-error.ts'
import { writeNewFile } from './create-without-overwrite.ts'
import { modeFlag } from './new-protocol.ts'

/** Writes the three files, or none if one of them exists. Returns the lines to print. */
export function newService(file: string): string[] {
  if (!isServicePath(file)) throw new UsageError(`a service file is YAML, such as mine.yaml, not ${file}`)
  // The scripts' names stand unquoted in YAML lists, so they get only plain characters.
  const stem = basename(file, extname(file)).replace(/[^\w-]+/g, '-')
  const [server, client] = [`${stem}-server.mjs`, `${stem}-client.mjs`]
  const copies = [
    { template: 'service.yaml', path: file },
    { template: 'service-server.mjs', path: join(dirname(file), server) },
    { template: 'service-client.mjs', path: join(dirname(file), client) },
  ]
  const taken = copies.find(({ path }) => exists(path))
  if (taken !== undefined) throw new UsageError(`${taken.path} already exists`)
  for (const { template, path } of copies) {
    const text = readFileSync(packagePath(`examples/service/${template}`), 'utf8')
      .replace(/service-(server|client)\.mjs/g, (_, role) => (role === 'server' ? server : client))
      .replace('--mode ./service.yaml', () => modeFlag(basename(file)))
    writeNewFile(path, text)
  }
  return [
    `wrote ${file}, and the toy service that it runs: ${server} and ${client}`,
    'run the toy service, then replace it with your own server:',
    `  ${commandHint(`splitbrain ${modeFlag(file)}`)}`,
    'attack it with random faults:',
    `  ${commandHint(`splitbrain chaos ${modeFlag(file)}`)}`,
  ]
}

/** Whether the name is taken, also by a dangling link. Any other problem with the path is reported when the file is written. */
function exists(path: string): boolean {
  try {
    lstatSync(path)
    return true
  } catch {
    return false
  }
}
