/** Searches all that the built command writes for the made-up secrets of `fixtures/known-values`, which have the marks s01 to s22. */
import { appendFileSync, cpSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, it } from 'vitest'
import { readRecording } from '../../../../src/chaos/minimise/recording/recording.ts'
import { printCommand } from '../../../../src/language/command-parts.ts'
import { exit } from '../../../../src/util/exit-code-table.ts'
import { unpacked } from '../../../report/packed-data.ts'
import { freshFolder, ROOT, runBuilt } from '../../built-cli-runner.ts'

/** The rest of each mark's secret is part of the pattern, since a random id may have `s01` in it. */
const MARK = /s\d\d(?=-[a-z]{3}|\+uk8| plover|aa11|qDOP|b892|e4c1|CAES|Xq9\+)/g
/** The files that the lab does not mask. */
const RAW = /\/nodes\/\w+\.log$|\/client\.log$|\/data\/|\/(?:failed|masked-settings)\.json$|\/minimal\.md$/
const RUN = '.splitbrain/latest'

function project() {
  const dir = freshFolder()
  cpSync(join(ROOT, 'test/fixtures/known-values'), dir, { recursive: true })
  cpSync(join(ROOT, 'examples/service/service-client.mjs'), join(dir, 'client.mjs'))
  const read = (file) => unpacked(readFileSync(join(dir, file), 'utf8'))
  let terminal = ''
  return {
    dir,
    read,
    writeLab: (commands, header = '') =>
      writeFileSync(join(dir, 'lab.md'), `---\nmode: ./secrets.yaml\n${header}---\n~~~lab\n${commands.join('\n')}\n~~~\n`),
    async run(...args) {
      const { code, out, err } = await runBuilt(args, '', dir)
      terminal += out + err
      return code
    },
    /** Returns the matches in the terminal and in each file that may be shared. */
    shown(pattern) {
      const files = ['out', RUN].flatMap((folder) => readdirSync(join(dir, folder), { recursive: true }).map((file) => join(folder, file)))
      const shared = files.filter((file) => statSync(join(dir, file)).isFile() && !RAW.test(file))
      return [...new Set([terminal, ...shared.map(read)].join('\n').match(pattern))].sort()
    },
  }
}

async function runWithCommonPasswords() {
  const made = project()
  appendFileSync(join(made.dir, '.env'), 'DB_PASSWORD=rotate\nADMIN_PASSWORD=1\n')
  const crashing = ['> act n1 rotate', '*', '> act n1 rotate', '*', '> after 100ms act n1 rotate', '> expect failed = 1 within 30s']
  made.writeLab(['> put a 1', ...crashing], 'checks: none\n')
  expect(await made.run('run', 'lab.md', '--report', 'out')).toBe(1)
  return made
}

describe.runIf(process.platform === 'linux')('the known values of a run', () => {
  it('are masked by every writer, also by a later minimise and report', async () => {
    const { run, read, shown } = project()
    expect(await run('run', 'secrets.md', '--report', 'out', '--reporter', 'verbose')).toBe(1)
    // No replay ends in this time, so the report is that of the original run.
    expect(await run('minimise', RUN, '--minimise-time', '1s')).toBe(exit.unknown)
    expect(await run('report', RUN, '--out', 'out/later.html')).toBe(0)
    // These two are ordinary words in a program's output, which no setting names.
    expect(shown(MARK)).toEqual(['s19', 's20'])
    expect(read(`${RUN}/nodes/n1.log`).match(MARK)).toEqual(expect.arrayContaining(['s03', 's14', 's16']))
    expect(read(`${RUN}/bug-report.md`)).toContain('GOSSIP=SECRET\n')
  })

  it("include the defaults in an application's .env file", async () => {
    const { run, read, shown, writeLab } = project()
    const passwords = /t4!Jw|b7!Hq|correct-horse|k3!Vd/g
    writeLab(['> stderr a1', '> wait 1s', '> exec false'], 'checks: none\napp: sh start.sh\napp-dir: app\n')
    expect(await run('run', 'lab.md', '--report', 'out')).toBe(1)
    expect(read(`${RUN}/nodes/a1.log`).match(passwords)).toHaveLength(4)
    expect(shown(passwords)).toEqual([])
    expect(read(`${RUN}/nodes/a1.masked.log`)).toContain('SECRET and SECRET and SECRET and SECRET')
  })

  it('include a password of a later command, and what the user declares', { tags: 'deep' }, async () => {
    const { dir, run, read, shown, writeLab } = project()
    appendFileSync(join(dir, '.env'), 'MASTERAUTH=lark-s20-meadow\n')
    writeLab(['> act n1 new-user', '*', ...Array(3).fill('> act n1 rotate\n*'), '> wait 1s', '> exec true mysql -pfinch-s19-harbour'])
    expect(await run('run', 'lab.md', '--report', 'out')).toBe(1)
    expect(read(`${RUN}/events.jsonl`)).toContain('created user app with password SECRET')
    expect(read(`${RUN}/nodes/n1.log`)).toContain('s20')
    expect(shown(MARK)).toEqual([])
  })

  it('leave the recorded commands fit for a replay if one is a word of them', { tags: 'deep' }, async () => {
    const { dir, read } = await runWithCommonPasswords()
    expect(read(`${RUN}/events.jsonl`)).toContain('act n1 SECRET')
    const { steps } = await readRecording(join(dir, RUN))
    expect(steps.map(({ command }) => printCommand(command))).toEqual(['put a 1', ...Array(3).fill('act n1 rotate')])
  })

  it('are masked in the report of a shrunk lab, which has the real commands', { tags: 'deep' }, async () => {
    const { run, read, shown } = await runWithCommonPasswords()
    expect(await run('minimise', RUN)).toBe(0)
    expect(read(`${RUN}/minimal.md`).match(/act \w+ rotate/g)).toHaveLength(3)
    expect(shown(MARK)).toEqual(['s19', 's20'])
  })
})
