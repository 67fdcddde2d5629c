/** Tests that a terminal that stops reading blocks only the screen output, while the lab keeps working. */

import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterEach, describe, expect, it } from 'vitest'
import { eventually } from '../../wait.ts'
import { freshFolder } from '../built-cli-runner.ts'
import { openSession, processesOf, type Session } from '../pseudo-terminal.ts'

const open: Session[] = []
/** Each command forces a full redraw. Together they write far more than the OS buffers for a terminal that is not reading. */
const COMMANDS = 8
const REDRAW = '\x0c'
const LARGE = { columns: 200, rows: 50 }

function start(folder: string, ...args: readonly string[]): Session {
  const session = openSession(folder, args, LARGE)
  open.push(session)
  return session
}

/** Counts the acknowledged writes in the history of the only run in `folder`. */
function written(folder: string): number {
  const runs = join(folder, '.splitbrain', 'runs')
  const [run = ''] = readdirSync(runs).filter((name) => name !== 'latest')
  return readFileSync(join(runs, run, 'history.jsonl'), 'utf8').split('"ok"').length - 1
}

/** Types puts numbered `first` to `last`, each after a full redraw, and waits until each is acknowledged. */
async function works(session: Session, folder: string, first: number, last: number): Promise<void> {
  for (let i = first; i <= last; i++) {
    session.type(`${REDRAW}put city${i} Oslo\r`)
    await eventually(() => expect(written(folder)).toBeGreaterThanOrEqual(i), 10)
  }
}

afterEach(() => {
  for (const session of open.splice(0)) session.end()
})

describe('a terminal that stops reading', () => {
  it('does not block the lab, key input or exit, and shows all output when it resumes reading', async () => {
    const folder = freshFolder()
    const session = start(folder, '--nodes', '1')
    await session.sees(/ ● healthy/)
    session.stall()
    await works(session, folder, 1, COMMANDS)
    session.goOn()
    await session.sees(new RegExp(`❯ put city${COMMANDS} Oslo .*ok`))
    expect(session.screen().filter((row) => row.startsWith(' ● healthy'))).toHaveLength(1)

    session.stall()
    await works(session, folder, COMMANDS + 1, 2 * COMMANDS)
    session.type('\x04')
    await eventually(() => expect(processesOf(folder)).toEqual([]), 50)
    session.goOn()
    await session.sees(/left 0/)
    expect(session.cells.emulator.buffer.active.type).toBe('normal')
    expect(session.settings('after')).toBe(session.settings('before'))
  })

  it('does not block plain mode either: ctrl-s pauses only the output', async () => {
    const folder = freshFolder()
    const session = start(folder, '--nodes', '1', '--plain')
    await session.sees(/# .* healthy/)
    session.type('\x13')
    for (let i = 1; i <= 5; i++) {
      session.type(`put city${i} Oslo\r`)
      await eventually(() => expect(written(folder)).toBeGreaterThanOrEqual(i), 10)
    }
    expect(session.text()).not.toMatch(/^ok$/m)
    session.type('\x11quit\r')
    await session.sees(/(?:ok\n[\s\S]*){5}left 0/)
  })
})
