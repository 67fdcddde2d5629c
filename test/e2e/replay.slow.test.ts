/** Tests the built `replay` command on a recorded run, both in a pipe and on a real terminal. */
import { copyFileSync, mkdirSync } from 'node:fs'
import { join } from 'node:path'
import { afterEach, describe, expect, it } from 'vitest'
import { freshFolder, ROOT, runBuilt } from './built-cli-runner.ts'
import { openSession, type Session } from './pseudo-terminal.ts'

const open: Session[] = []

afterEach(() => {
  for (const session of open.splice(0)) session.end()
})

function recorded(): string {
  const folder = freshFolder()
  const run = join(folder, '.splitbrain', 'runs', 'r1')
  mkdirSync(run, { recursive: true })
  copyFileSync(join(ROOT, 'test/tui/replay/stale-read.jsonl'), join(run, 'events.jsonl'))
  return folder
}

describe('splitbrain replay in a pipe', () => {
  it('prints one deterministic frame with --once', async () => {
    const folder = recorded()
    const args = ['replay', 'r1', '--once', '--at', 'broke', '--size', '100x30']
    const { code, out, err } = await runBuilt(args, '', folder)
    expect({ code, err }).toEqual({ code: 0, err: '' })
    expect(out.split('\n')).toHaveLength(30)
    expect(out).toMatch(/^ ‖ paused {3}2\.047s of 2\.572s/m)
    expect((await runBuilt(args, '', folder)).out).toBe(out)
  })

  it.each([
    [['replay', 'r1'], /^splitbrain: replay needs a terminal; .*replay r1 --once --at 12\.5s prints one frame\n$/],
    [['replay', 'r2', '--once'], /^splitbrain: there is no run r2. Available runs: r1\n$/],
    [['replay', 'r1', '--once', '--at', 'soon'], /^splitbrain: --at must be a time .*, not soon\n$/],
    [['replay', 'r1', '--once', '--size', '5x5'], /^splitbrain: --size must be COLUMNSxROWS, .*; not 5x5\n$/],
    [['replay', 'r1', '--once', '--view', '9'], /^splitbrain: --view must be one of 1, 2, .*; not 9\n$/],
  ])('%j prints a one-line error and exits with 2', async (args, line) => {
    const { code, out, err } = await runBuilt(args, '', recorded())
    expect({ code, out }).toEqual({ code: 2, out: '' })
    expect(err).toMatch(line)
  })
})

describe('splitbrain replay on a real terminal', () => {
  it('steps, plays, restores the terminal on exit, and prints the final position', async () => {
    const session = openSession(recorded(), ['replay', 'r1'])
    open.push(session)
    const { sees, type, settings, bytes, text } = session
    await sees(/‖ paused {3}0\.000s of 2\.572s/)
    const painted = bytes().length
    type('n')
    await sees(/^ leader n3 {2}term 1 .*▲ partition n3/m)
    type('\x1b[F')
    await sees(/‖ paused {3}2\.572s of 2\.572s {2}1× {2}✗ linearizable invalid/)
    type(' ')
    await sees(/▶ playing/)
    type('q')
    await sees(/left 0/)
    expect(settings('after')).toBe(settings('before'))
    // A long command wraps onto the next line after a backslash, so strip whitespace and backslashes before matching.
    const said = text().replace(/[\s\\]/g, '')
    expect(said).toMatch(/leftat\d\.\dsof2\.5s;toresume:node\S+splitbrain\.jsreplayr1--at\d\.\d{3}s/)
    expect(bytes().slice(painted)).not.toMatch(/\x1b\[[23]J/)
  })
})
