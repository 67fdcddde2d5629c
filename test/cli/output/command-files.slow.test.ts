/** Takes every flag from the product's tables, and checks that each file that one names is a declared input or a guarded output. */
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { Command } from 'commander'
import { afterAll, describe, expect, it } from 'vitest'
import { addMaelstromTestFlags } from '../../../src/cli/maelstrom/test-flags.ts'
import { main } from '../../../src/cli/main.ts'
import { COMMAND_FILES } from '../../../src/cli/output/command-files.ts'
import { buildProgram } from '../../../src/cli/program.ts'
import { HELP_SECTIONS } from '../../../src/debugger/commands.ts'
import { COMMANDS } from '../../../src/language/commands/command-table.ts'
import { loadMode } from '../../../src/modes/load-mode.ts'
import { outputKinds } from '../../../src/util/io/output-kinds.ts'
import { testContext } from '../fake-context.ts'

const folder = mkdtempSync(join(tmpdir(), 'splitbrain-files-'))
afterAll(() => rmSync(folder, { recursive: true, force: true }))

const { program } = buildProgram({ context: testContext().context, start: { mode: await loadMode('raft') }, done: () => {} })
const commands = [program, ...program.commands, addMaelstromTestFlags(new Command('maelstrom test'))]

/** Flags of commands without outputs that only read. `--folder` is left out everywhere: a run makes a new folder below it. */
const READ_ONLY = [
  'splitbrain --mode',
  'splitbrain --resume',
  'debug --mode',
  'top --lab',
  'maelstrom test --bin',
  'maelstrom test --run',
  'maelstrom test --nodes-file',
  'maelstrom test --ssh-private-key',
]
/** Their help mentions a file or a folder, but their value is none. */
const NO_PATH = [
  'chaos --actions',
  'mark --totals-for',
  'run --app',
  'mark --seed-from',
  'sim --nodes',
  'sim --stage',
  'debug --nodes',
  'play --mode',
]

function undeclaredFlags(all: readonly Command[]): string[] {
  return all.flatMap((command) => {
    const { outputs = {}, inputs = [] } = COMMAND_FILES[command.name()] ?? {}
    return command.options
      .filter(({ required, optional }) => required || optional)
      .filter(
        ({ flags, description }) => /<.*(?:file|folder|path|dir)/.test(flags) || /\b(?:file|folder|path|^write|^save)\b/.test(description),
      )
      .flatMap(({ long = '' }) => (long === '--folder' || long in outputs || inputs.includes(long) ? [] : [`${command.name()} ${long}`]))
      .filter((flag) => !READ_ONLY.includes(flag) && !NO_PATH.includes(flag))
  })
}

describe('the tables', () => {
  it('declare every flag that names a file', () => {
    expect(undeclaredFlags(commands)).toEqual([])
    expect(undeclaredFlags([new Command('run').option('--tap <file>', 'TAP output')])).toEqual(['run --tap'])
  })

  it('declare no flag that does not exist', () => {
    for (const [name, { outputs, inputs, keeps = [], dryRuns = [] }] of Object.entries(COMMAND_FILES)) {
      const flags = commands.find((command) => command.name() === name)?.options.map(({ long }) => long)
      expect(flags).toEqual(expect.arrayContaining([...Object.keys(outputs), ...inputs, ...keeps, ...dryRuns]))
    }
  })

  it('of the prompts have no command with a file but those that test/e2e/cli/output/user-files.slow.test.ts covers, and readers', () => {
    const atLab = COMMANDS.filter(
      ({ usage, args }) => args?.some(({ kind }) => kind === 'file') || usage.some((line) => /\bFILE\b/.test(line)),
    )
    expect(atLab.map(({ name }) => name).sort()).toEqual(['play', 'run', 'save'])
    const atDebugger = HELP_SECTIONS.flatMap(([, entries]) => entries).filter(([usage]) => /FILE|FOLDER|PATH/.test(usage))
    expect(atDebugger.map(([usage]) => usage.split(' ')[0])).toEqual(['save'])
  })
})

/** The rest of a command line, in which `input` is read. */
const READING: Readonly<Record<string, (input: string) => readonly string[]>> = {
  check: (input) => [input, '--model', 'kv'],
  chaos: (input) => ['--bin', input],
  mark: (input) => ['students', '--key', input],
  sim: (input) => ['--schedule', input],
  explore: (input) => ['--from', input],
}

const outputs = Object.entries(COMMAND_FILES).flatMap(([name, files]) =>
  Object.entries(files.outputs).flatMap(([flag, outputsOf]) =>
    outputsOf('x').map((_, at) => {
      const value = join(folder, `${name}${flag}${at}`, 'mine.schedule')
      return { name, flag, value, ...(outputsOf(value)[at] as ReturnType<typeof outputsOf>[number]) }
    }),
  ),
)

describe.each(outputs)('$name $flag, $kind.name', ({ name, flag, value, path, kind }) => {
  async function expectRefusal(content: string, input: string): Promise<void> {
    mkdirSync(dirname(path), { recursive: true })
    writeFileSync(path, content)
    const test = testContext()
    expect(await main([name, flag, value, ...(READING[name]?.(input) ?? [input])], test.context)).toBe(2)
    // Another usage error, such as the missing lab, would not name this file.
    expect(test.stderr).toContain(path)
    expect(test.stderr).toContain(flag)
    expect(readFileSync(path, 'utf8')).toBe(content)
  }

  // Tables of marks and saved runs are recognised by their own readers, which have their own tests.
  it.skipIf(kind === outputKinds.marks || kind === outputKinds.savedRun)("refuses a file of the user's", () =>
    expectRefusal('# mine\n', 'other'),
  )

  it('refuses an input, even an empty one', () => expectRefusal('', path))
})
