/** Opens the stored files of each earlier release with today's build. See `fixtures/releases/README.md`. */
import { cpSync, mkdirSync, readdirSync, readFileSync, symlinkSync } from 'node:fs'
import { delimiter, dirname, join } from 'node:path'
import { execa } from 'execa'
import { describe, expect, test } from 'vitest'
import { parse } from 'yaml'
import { needs, type Program } from '../needs.ts'
import { COMMAND, freshFolder, ROOT } from './built-cli-runner.ts'
import { isOnExt4 } from './drivers/servers/power-cut/ext4.ts'

interface CommandCase {
  /** A line for the shell. */
  readonly run: string
  readonly exit?: number
  /** Texts that standard output or standard error must contain. */
  readonly prints?: readonly string[]
  /** A program beside Node. Without it, the line is skipped. */
  readonly needs?: Program
  /** Set if the line cuts the power of a real server. On another file system, it is skipped. */
  readonly needsExt4?: boolean
  /** Set if only the deep round runs the line. */
  readonly deep?: boolean
}

const RELEASES = join(ROOT, 'test', 'fixtures', 'releases')
/** The longest line shrinks a run for up to five minutes. */
const LINE_MS = 600_000
const releases = readdirSync(RELEASES, { withFileTypes: true }).flatMap((entry) => (entry.isDirectory() ? [entry.name] : []))

/** Copies the files of a release into a project that has today's package installed. */
function upgradedProject(release: string): string {
  const folder = freshFolder()
  cpSync(join(RELEASES, release), folder, { recursive: true })
  mkdirSync(join(folder, 'node_modules', '.bin'), { recursive: true })
  symlinkSync(ROOT, join(folder, 'node_modules', 'splitbrain'))
  symlinkSync(COMMAND, join(folder, 'node_modules', '.bin', 'splitbrain'))
  return folder
}

describe.concurrent.each(releases)('release %s', (release) => {
  const cases: CommandCase[] = parse(readFileSync(join(RELEASES, release, 'commands.yaml'), 'utf8'))
  for (const { run, exit = 0, prints = [], needs: program, needsExt4 = false, deep = false } of cases)
    test(run, { concurrent: false, timeout: LINE_MS, tags: deep ? ['deep'] : [], skip: needsExt4 && !isOnExt4() }, async (context) => {
      if (program !== undefined) needs(program, context)
      const cwd = upgradedProject(release)
      const PATH = [join(cwd, 'node_modules', '.bin'), dirname(process.execPath), process.env.PATH].join(delimiter)
      const { exitCode, all } = await execa('sh', ['-c', run], {
        cwd,
        env: { PATH },
        input: '',
        all: true,
        reject: false,
        stripFinalNewline: false,
      })
      expect(exitCode, all).toBe(exit)
      for (const text of prints) expect(all).toContain(text)
    })
})
