/** Tests the screen as rendered by tmux, a second, independent terminal emulator. */

import { mkdirSync, rmSync } from 'node:fs'
import { afterEach, expect, it } from 'vitest'
import { describeWith } from '../needs.ts'
import { SLOW } from '../quick-tier.ts'
import { run } from '../start.ts'
import { eventually } from '../wait.ts'
import { COMMAND, freshFolder } from './built-cli-runner.ts'
import { processesOf } from './pseudo-terminal.ts'

const folder = freshFolder()
const socket = `${freshFolder()}/tmux`
/** Uses a private tmux server, so that the user's own sessions are not affected. */
const tmux = (...args: readonly string[]): string => run('tmux', ['-S', socket, '-f', '/dev/null', ...args], { cwd: folder }).stdout
const rows = (): readonly string[] =>
  tmux('capture-pane', '-p', '-t', 'lab')
    .split('\n')
    .map((row) => row.trimEnd())
const sees = (what: RegExp): Promise<void> => eventually(() => expect(rows().join('\n')).toMatch(what), 50)

afterEach(() => {
  run('tmux', ['-S', socket, 'kill-server'])
  rmSync(folder, { recursive: true, force: true })
})

describeWith('tmux', 'the built lab in tmux', () => {
  it('renders, accepts keys, handles a resize, and restores the screen on exit', async () => {
    const shell = `env -u CI -u NO_COLOR XDG_STATE_HOME="$PWD" ${process.execPath} ${COMMAND} --nodes 3; echo "left $?"; exec cat`
    tmux('new-session', '-d', '-s', 'lab', '-x', '100', '-y', '30', shell)
    await sees(/ ● healthy .*raft · 3 nodes[\s\S]*★ n\d {3}live {2}leader/)
    tmux('send-keys', '-t', 'lab', 'put city Oslo', 'Enter')
    await sees(/❯ put city Oslo .*ok {2}n\d/)
    tmux('resize-window', '-t', 'lab', '-x', '80', '-y', '24')
    await sees(/ ● healthy .*3 nodes\n/)
    expect(rows().filter((row) => row.startsWith('❯ put city Oslo  →'))).toHaveLength(1)
    expect(tmux('display-message', '-p', '-t', 'lab', '#{cursor_x},#{cursor_y},#{alternate_on}')).toBe('2,21,1\n')
    tmux('send-keys', '-t', 'lab', 'C-d')
    await sees(/^1 command \(1 ok\)[\s\S]*type "check" for a verdict[\s\S]*^left 0$/m)
    expect(tmux('display-message', '-p', '-t', 'lab', '#{alternate_on},#{cursor_flag}')).toBe('0,1\n')
    await eventually(() => expect(processesOf(folder)).toEqual([]), 50)
  })

  it('Enter shows the selected node live, and Esc goes back', SLOW, async () => {
    const shell = `env -u CI XDG_STATE_HOME="$PWD" ${process.execPath} ${COMMAND} --nodes 1; echo "left $?"; exec cat`
    const press = (...keys: readonly string[]): string => tmux('send-keys', '-t', 'lab', ...keys)
    mkdirSync(folder, { recursive: true })
    tmux('new-session', '-d', '-s', 'lab', '-x', '80', '-y', '24', shell)
    await sees(/ ● healthy /)
    press('Escape')
    await sees(/Enter details/)
    press('Enter')
    await sees(/ n1 {2}live, leader[\s\S]*n1 became leader[\s\S]*Esc back/)
    press(':')
    await sees(/^❯/m)
    press('put city Oslo timeout=20s', 'Enter')
    await sees(/^ +city +Oslo$/m)
    press('clock n1 +1s', 'Enter')
    await sees(/^ +▲ clock \+1/m)
    press('Escape')
    await sees(/▸ ★ n1[\s\S]*Enter details/)
    press('C-d')
    await sees(/^left 0$/m)
  })
})
