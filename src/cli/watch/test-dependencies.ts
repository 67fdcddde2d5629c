/** Finds the files that each lab or schedule depends on, and the tests that a change affects. */
import { realpathSync } from 'node:fs'
import { dirname, resolve } from 'node:path'
import { hasApp } from '../../application/app-spec.ts'
import type { CompiledProtocol } from '../../loader/compiled-protocol.ts'
import { isServicePath } from '../../modes/mode-path.ts'
import type { Mode } from '../../protocol/mode.ts'
import type { LabSource } from '../../runner/lab-loader.ts'
import type { Tests } from '../../runner/test-loader.ts'
import { attempt } from '../../util/attempt.ts'

export interface TestDependencies {
  readonly file: string
  /** Includes the test's own file. */
  readonly inputs: readonly string[]
  readonly isPrerequisite: boolean
  readonly runsApp: boolean
}

/** Data files are left out, since the program that names one may write it. */
const SOURCE_FILE = /\.(?:[cm]?[jt]s|py|rb|go|java|sh|md)$/

export function dependenciesOf({ labs, schedules }: Tests): TestDependencies[] {
  return [...labs, ...schedules].map((test) => ({
    file: resolve(test.file),
    inputs: [resolve(test.file), ...('lab' in test ? inputsOfLab(test) : inputsOfMode(test.mode))],
    isPrerequisite: 'lab' in test && test.lab.prerequisite === true,
    runsApp: 'lab' in test && test.lab.runs.some(({ settings }) => 'app-dir' in settings && hasApp(settings)),
  }))
}

/** A file that belongs to no test in particular, such as a tsconfig, affects all of them. So does a prerequisite. */
export function affectedTests(tests: readonly TestDependencies[], changed: readonly string[]): readonly TestDependencies[] {
  const affected = new Set<TestDependencies>()
  // The loop also visits the paths that it adds, because one lab may run another.
  const paths = new Set(changed)
  for (const path of paths) {
    const realPath = attempt(() => realpathSync(path))
    const users = tests.filter(({ inputs }) => inputs.some((input) => input === path || input === realPath))
    if (users.length === 0 || users.some(({ isPrerequisite }) => isPrerequisite)) return tests
    for (const test of users) {
      affected.add(test)
      paths.add(test.file)
    }
  }
  return tests.filter((test) => test.isPrerequisite || affected.has(test))
}

function inputsOfLab({ file, text, lab, protocols = [] }: LabSource): string[] {
  const folder = dirname(file)
  // `exec` may write the files that it names.
  const commands = text.split('\n').filter((line) => /^\s*>/.test(line) && !/\bexec\b/.test(line))
  const inSettings = lab.runs.flatMap(({ settings }) =>
    sourceFilesIn(Object.values(settings).join(' '), resolve(folder, settings['app-dir'] ?? '.')),
  )
  return [...sourceFilesIn(commands.join(' '), folder), ...inSettings, ...protocols.flatMap(inputsOfMode)]
}

function inputsOfMode({ source }: Pick<Mode, 'source'>): string[] {
  if (source === undefined) return []
  if (isServicePath(source.path)) return [source.path, ...sourceFilesIn(source.compiled, dirname(source.path))]
  const { modules, packages }: CompiledProtocol = JSON.parse(source.compiled)
  return [...Object.values(modules), ...Object.values(packages)].map(({ path }) => path)
}

/** Returns the source files that commands such as `node ./server.mjs` name. */
function sourceFilesIn(commands: string, folder: string): string[] {
  const words = commands.split(/[\s"'=,;\\]+/)
  return words.filter((word) => SOURCE_FILE.test(word)).map((word) => resolve(folder, word))
}
