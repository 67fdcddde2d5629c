/** End-to-end tests of the built lab with real nodes on a real terminal (LANGUAGE §5). */

import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterEach, describe, expect, it } from 'vitest'
import { eventually } from '../wait.ts'
import { freshFolder } from './built-cli-runner.ts'
import { openSession, processesOf, type Session } from './pseudo-terminal.ts'

const open: Session[] = []

/** Tall enough that awaited text does not scroll away: each election prints lines, and the number of elections varies. */
const TALL = { columns: 80, rows: 60 }

function start(folder: string, ...args: readonly string[]): Session {
  const session = openSession(folder, args, TALL)
  open.push(session)
  return session
}

afterEach(() => {
  for (const session of open.splice(0)) session.end()
})

describe('the built lab on a real terminal', () => {
  it("keeps the violation of the README's story in view at 80x24, opens its proof, and forgets it on reset", async () => {
    const session = openSession(freshFolder(), ['--mode', 'dynamo', '--nodes', '3', '--w', '2', '--r', '1'])
    open.push(session)
    const { sees, type, screen } = session
    await sees(/● healthy {2}[\w ]+ {3}dynamo/)
    type('\x1b[200~put seat free w=3\npartition n1 n2 | n3\nput seat Ada via=n1\nget seat via=n3\n\x1b[201~')
    await sees(/✗ not linearizable \(not promised\) +press 6/)
    type('check linearizable\r')
    await sees(/linearizable: invalid/)
    await sees(/◐ degraded[\s\S]*n3 +live.*n1,n2/)
    expect(screen()).toContain('  linearizable: invalid')
    expect(screen().join('\n')).not.toContain('put trip')
    type('6')
    await sees(/✗ linearizable[\s\S]*get seat .* free[\s\S]*r: 1, w: 2/)
    type('reset r=2\r')
    await sees(/● healthy {2}[\w ]+ {3}dynamo/)
  })

  it('runs commands, completes in place, injects faults, handles a resize, and exits cleanly with 130', async () => {
    const folder = freshFolder()
    const { cells, sees, type, screen, text, resize, settings, bytes } = start(folder, '--nodes', '3', '--seed', '7')
    // A command typed while the lab is still starting is queued and answered later.
    await sees(/◌ starting[\s\S]*Three servers agree on one store/)
    type('put city Oslo\r')
    await sees(/❯ put city Oslo .*ok {2}n\d \d+ ms/)
    await sees(/ ● healthy[\s\S]* leader n\d {2}term \d+/)
    expect(processesOf(folder)).toHaveLength(3)

    type('get ci\t')
    await sees(/^❯ get city$/m)
    type('\r')
    await sees(/❯ get city {2}→ Oslo {2}n\d/)

    type('kill n1 n2\r')
    await sees(/ok killed n1.* n2.*undo: restart n1 n2/)
    await sees(/✗ n1 +dead[\s\S]*✗ n2 +dead/)
    // The cluster cannot answer, so the write stays pending in its row while the next command is typed and answered.
    type('put city Bergen timeout=20s\r')
    await sees(/❯ put city Bergen timeout=20s {2}…/)
    type('peek city\r')
    await sees(/❯ put city Bergen timeout=20s {2}…[\s\S]*❯ peek city/)
    type('6')
    await sees(/at most one leader in each term/)
    type('1')
    type('restart dead\r')
    await sees(/❯ restart dead .*ok/)
    await sees(/❯ put city Bergen timeout=20s .*ok {2}n\d/)

    for (const [columns, rows] of [
      [50, 14],
      [140, 40],
      [80, 24],
    ] as const) {
      resize(columns, rows)
      await eventually(() => {
        expect(screen().filter((row) => /^ [●◐✗] (?:healthy|degraded|unhealthy)/.test(row))).toHaveLength(1)
        expect(screen().every((row) => row.length <= columns)).toBe(true)
        expect(cells.cursor().row).toBe(rows - 3)
      }, 25)
    }
    expect(cells.emulator.buffer.active.type).toBe('alternate')

    type('\x03')
    await sees(/ctrl-c again quits/)
    type('\x03')
    await sees(/left 130/)
    // The command to copy may wrap at any column, so strip whitespace and backslashes before matching.
    expect(text().replace(/[\s\\]/g, '')).toMatch(/runitagain:node\S+splitbrain\.js--moderaft--nodes3--seed7/)
    expect(text()).toMatch(/type "check" for a verdict.*\n?.*replay it: .* replay/)
    expect(settings('after')).toBe(settings('before'))
    expect(settings('after')).toMatch(/[^-]icanon/)
    expect(cells.emulator.buffer.active.type).toBe('normal')
    expect(cells.emulator.modes.bracketedPasteMode).toBe(false)
    expect(bytes()).not.toMatch(/\x1b\[[23]J/)
    expect(bytes().lastIndexOf('\x1b[?25h')).toBeGreaterThan(bytes().lastIndexOf('\x1b[?25l'))
    await eventually(() => expect(processesOf(folder)).toEqual([]), 50)
  })

  it('keeps the command history of the previous run', async () => {
    const folder = freshFolder()
    const first = start(folder, '--nodes', '1')
    await first.sees(/ ● healthy/)
    first.type('put capital Oslo\r')
    await first.sees(/❯ put capital Oslo .*ok/)
    first.type('\x04')
    await first.sees(/left 0/)
    expect(readFileSync(join(folder, 'splitbrain', 'history'), 'utf8')).toBe('put capital Oslo\n')

    const second = start(folder, '--nodes', '1')
    await second.sees(/starting|healthy/)
    second.type('\x1b[A')
    await second.sees(/^❯ put capital Oslo$/m)
    second.type('\x15get\x12capital')
    await second.sees(/^\(search "capital"\) put capital Oslo$/m)
    second.type('\x07\x15quit\r')
    await second.sees(/left 0/)
  })

  it('uses line mode with a screen reader', async () => {
    const plain = openSession(freshFolder(), ['--nodes', '1'], undefined, { INK_SCREEN_READER: 'true' })
    open.push(plain)
    await plain.sees(/# \+\d+\.\d+s /)
    plain.type('put a 1\rquit\r')
    await plain.sees(/^ok$/m)
    await plain.sees(/left 0/)
    expect(plain.bytes()).not.toContain('\x1b[?1049h')
  })

  it('NO_COLOR disables colours but keeps the full-screen UI', async () => {
    const grey = openSession(freshFolder(), ['--nodes', '1'], undefined, { NO_COLOR: '1' })
    open.push(grey)
    await grey.sees(/ ● healthy/)
    grey.type('put a 1\r')
    await grey.sees(/❯ put a 1 .*ok/)
    expect(grey.cells.emulator.buffer.active.type).toBe('alternate')
    // Suggestions must stay dim, so that they do not look like typed text.
    expect(grey.bytes()).toContain('\x1b[2m')
    expect(grey.bytes()).not.toMatch(/\x1b\[(?:\d+;)*(?:3[0-7]|4[0-7]|9[0-7])m/)
    grey.type('\x04')
    await grey.sees(/left 0/)
  })

  it('a lab that fails to open prints one line, exits with 2, and restores the terminal', async () => {
    const { sees, text, settings } = start(freshFolder(), '--election', 'soon')
    await sees(/left 2/)
    expect(text()).toMatch(/^splitbrain: election takes two durations[^#>]*\nleft 2$/)
    expect(settings('after')).toBe(settings('before'))
  })
})
