/** Tests the built `debug` command in a pipe and on a real terminal. With `--update`, it rewrites the transcripts of its guide. */

import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { beforeAll, describe, expect, it } from 'vitest'
import { freshFolder, ROOT, runBuilt } from '../built-cli-runner.ts'
import { openSession } from '../pseudo-terminal.ts'

const folder = freshFolder()
beforeAll(() => runBuilt(['new', '--protocol', 'mine.ts'], '', folder))
const STALE_READ = '--mode ./mine.ts --bug answer-early --seed 2'

const debug = (args: string, ...lines: string[]) => runBuilt(['debug', ...args.split(' ').filter(Boolean)], lines.join('\n'), folder)

/** Writes a copy of the template in which the backup first runs this statement. */
function variant(name: string, statement: string): string {
  const source = readFileSync(join(folder, 'mine.ts'), 'utf8')
  writeFileSync(join(folder, name), source.replace('    if (number === me.disk.applied + 1) {', `    ${statement}\n$&`))
  return `--mode ./${name}`
}

describe('splitbrain debug in a pipe', () => {
  it('prints the transcripts of its guide', async () => {
    const page = join(ROOT, 'docs/guides/debugger.md')
    let text = readFileSync(page, 'utf8')
    const blocks = [...text.matchAll(/```console\n\$ splitbrain debug(.*)\n([^`]*)```/g)]
    expect(blocks).toHaveLength(2)
    for (const [block, args = '', body = ''] of blocks) {
      const { out, err } = await debug(args, ...(body.match(/(?<=^> )[a-z].*/gm) ?? []))
      expect(err).toBe('')
      const printed = out.replace(/node \S+splitbrain\.js/g, 'splitbrain')
      text = text.replace(block, () => `\`\`\`console\n$ splitbrain debug${args}\n${printed}\`\`\``)
    }
    await expect(text).toMatchFileSnapshot(page)
  })

  it('shows a wrong history at its first step, and saves a run that passes without the bug', async () => {
    const { code, out } = await debug(STALE_READ, 'back', 'rules', 'save whole')
    expect(code).toBe(1)
    expect(out).toMatch(/VIOLATED linearizable[\s\S]*^holds +linearizable/m)
    const codes = await Promise.all(['whole.schedule', 'whole.schedule --bug none'].map((args) => debug(args)))
    expect(codes.map((ran) => ran.code)).toEqual([1, 0])
    expect(codes[1]?.out).toContain('the saved run violated linearizable, but the replay here does not violate that rule')
  })

  it.each(['sim --seeds 2', 'explore'])('opens the folder of %s --out', async (command) => {
    const [name = '', ...flags] = command.split(' ')
    await runBuilt([name, ...flags, '--mode', './mine.ts', '--bug', 'answer-early', '--out', name], '', folder)
    expect(await debug(name)).toMatchObject({ code: 1, err: '', out: expect.stringContaining('VIOLATED linearizable') })
  })

  it.each([
    ['throws.ts', "throw new Error('\\x1b[2Jboom')", /boom/],
    ['loops.ts', 'for (;;) me.disk.applied++', /loop/],
  ])('ends the run at the handler of %s', async (name, statement, why) => {
    const { code, out } = await debug(variant(name, statement), 'put a 1', 'next 9', 'back')
    expect(code).toBe(1)
    expect(/VIOLATED[\s\S]*> back\nstep 2 of 3/.exec(out)?.[0]).toMatch(why)
    expect(out).not.toContain('\x1b')
  })

  it.each([
    ['--mode etcd', [], /the debugger does not work in etcd mode/],
    ['--bug nope', [], /raft mode has no deliberate bug named "nope"/],
    ['--seed 1 --nodes 4', [], /in raft mode the seed determines the number of nodes/],
    ['nowhere', [], /nowhere/],
    ['', ['next', 'until (() => { for (;;); })()', 'next'], /^line 2: the expression did not end within 2 s\n$/],
    ['--mode sharded', ['begin', 'put a 2'], /this run cannot check a transaction on that key. Use one of the keys city/],
    ['--mode jobs', ['job count lines="a b"'], /this run tests only load balancing/],
  ])('exits with 2 for %j %j', async (args, lines, message) => {
    expect(await debug(args, ...lines)).toMatchObject({ code: 2, err: expect.stringMatching(message) })
  })

  it('runs a transaction', async () => {
    const { code, out } = await debug('--mode sharded', 'next 300', 'begin', 'put city Oslo', 'next 40', 'commit', 'until !c1.busy')
    expect([code, out]).toEqual([0, expect.stringContaining('commit ends: ok')])
  })

  it.each(['raft', 'dynamo', 'primary', 'sharded', 'jobs', 'nfs', 'memcache', 'bayou', 'borg', 'gfs', 'chord', 'pbft', 'bitcoin'])(
    'finds no violation in a fresh %s cluster',
    async (mode) => expect(await debug(`--mode ${mode}`, 'next 100', 'state', 'recover')).toMatchObject({ code: 0, err: '' }),
  )
})

describe('splitbrain debug on a real terminal', () => {
  it('steps back, and restores the terminal', async () => {
    const { sees, type, settings, end } = openSession(folder, ['debug', ...STALE_READ.split(' ')])
    try {
      await sees(/VIOLATED linearizable/)
      type('sender\r')
      await sees(/in mine\.ts:\d+/)
      type('\x04')
      await sees(/left 0/)
      expect(settings('after')).toBe(settings('before'))
    } finally {
      end()
    }
  })
})
