/** Finds the service files of `examples/`, and runs labs with them on their real servers. */
import { cpSync, readFileSync } from 'node:fs'
import { delimiter, join } from 'node:path'
import { execa } from 'execa'
import { expect } from 'vitest'
import { parse } from 'yaml'
import { condaFolderOf } from '../../../harness/programs.mjs'
import { filesIn } from '../../../harness/tiers.mjs'
import { freshFolder, ROOT, runBuilt } from '../../built-cli-runner.ts'

/** Returns the path and the fields of each service file. The description of an application has neither ports nor roles. */
export function exampleServices() {
  return filesIn(ROOT, 'examples')
    .filter((path) => /\.ya?ml$/.test(path) && !path.includes('node_modules'))
    .map((path) => ({ path, service: parse(readFileSync(join(ROOT, path), 'utf8')) }))
    .filter(({ service }) => 'ports' in service || 'roles' in service)
}

/** Returns a copy of ZooKeeper's folder, prepared as its service file says. */
export async function compiledZooKeeper() {
  const cwd = freshFolder()
  cpSync(join(ROOT, 'examples/zookeeper'), cwd, { recursive: true })
  await execa({ cwd })`cc -shared -fPIC -o rebind.so rebind.c`
  await execa({ cwd })`javac -cp /usr/share/java/zookeeper.jar Client.java`
  return cwd
}

/** Runs the lab in `file`, or in `input` if the file is `-`. If `program` is from conda-forge, its folder comes first on PATH. */
export async function runExampleLab(program, file, input = '') {
  const env = { ...process.env, PATH: [condaFolderOf(program), process.env.PATH].join(delimiter) }
  const { code, out, err } = await runBuilt(['run', file, '--json', '-', '--with-logs', '--patience', '3'], input, freshFolder(), env)
  expect(out, err).not.toBe('')
  return { code, err, suite: JSON.parse(out).suites[0] }
}
