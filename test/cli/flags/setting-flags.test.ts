import { Command } from 'commander'
import { expect, it } from 'vitest'
import { addLabFlags } from '../../../src/cli/commands/interactive-lab.ts'
import { addDebugFlags } from '../../../src/cli/flags/debug-flags.ts'
import { SettingFlags } from '../../../src/cli/flags/setting-flags.ts'
import { addSimFlags, excludedSimFlags } from '../../../src/cli/flags/sim-flags.ts'
import type { Setting } from '../../../src/language/setting-parser.ts'
import { loadMode } from '../../../src/modes/load-mode.ts'

const setting = (name: string, kind: Setting['kind'] = 'number'): Setting => ({ name, kind, defaultValue: '1', help: '', live: false })
const SETTINGS = ['quorum', 'save', 'schedule', 'for', 'all-bugs', 'minimise-time', 'set'].map((name) => setting(name))

function parse(line: string, settings = SETTINGS, addFlags = addSimFlags) {
  const command = new Command('sim').exitOverride().configureOutput({ writeErr: () => {} })
  addFlags(command)
  const flags = new SettingFlags(command, settings)
  const words = line.split(' ')
  const { argv, warnings } = flags.resolveClashes(words, excludedSimFlags(words))
  command.parse(argv, { from: 'user' })
  return { settings: flags.values, flags: command.opts(), args: command.args, warnings }
}

it.each([
  ['--quorum 2 --set quorum=3', { quorum: '3' }],
  ['--set=quorum=3 --quorum=2', { quorum: '2' }],
  ['--all-bugs 2', { 'all-bugs': '2' }],
  ['--all-bugs=2', { 'all-bugs': '2' }],
  ['--save 2 --set 3', { save: '2', set: '3' }],
  ['--schedule 2 --seeds 1', { schedule: '2' }],
  ['--seeds 1..9 --for 2 --minimise-time 3', { for: '2', 'minimise-time': '3' }],
])('reads %s as settings', (line, settings) => {
  const parsed = parse(line)
  expect(parsed).toMatchObject({ settings, warnings: [] })
  for (const flag of ['allBugs', 'save', 'schedule', 'for', 'minimise']) expect(parsed.flags).not.toHaveProperty(flag)
})

it.each([
  ['--all-bugs --seeds 1', { allBugs: true }],
  ['--save a.schedule --for 2s', { save: 'a.schedule', for: 2000 }],
  ['--scenario --save=2', { scenario: '--save=2' }],
])('reads %s as flags', (line, flags) => {
  expect(parse(line)).toMatchObject({ settings: undefined, flags, warnings: [] })
})

it('names the clash if the value fits both, unless the setting is given too', () => {
  expect(parse('--for 2')).toMatchObject({ flags: { for: 2000 }, warnings: [expect.stringContaining('write --set for=2')] })
  expect(parse('--for 2 --set for=3')).toMatchObject({ flags: { for: 2000 }, settings: { for: '3' }, warnings: [] })
})

it('leaves a file behind a switch to the command', () => {
  const parsed = parse('--minimise package.json', [setting('minimise', 'text')], addDebugFlags)
  expect(parsed).toMatchObject({ settings: undefined, args: ['package.json'] })
})

it.each([addSimFlags, addDebugFlags])('no flag of %o hides a setting in silence', (addFlags) => {
  const command = new Command()
  addFlags(command)
  for (const name of command.options.map((option) => option.name())) {
    expect(parse(`--set ${name}=a=b`, [setting(name, 'text')], addFlags).settings).toEqual({ [name]: 'a=b' })
    const { settings, warnings } = parse(`--${name} 2`, [setting(name)], addFlags)
    expect(warnings, name).toHaveLength(settings?.[name] === '2' ? 0 : 1)
  }
})

it('the lab takes settings that have the names of its flags', async () => {
  const program = new Command()
  const flags = addLabFlags(program, { ...(await loadMode('raft')), settings: [setting('set'), setting('help-flags')] })
  program.parse(flags.resolveClashes('--set 2 --help-flags 3 --set sync=never'.split(' ')).argv, { from: 'user' })
  expect(flags.values).toEqual({ set: '2', 'help-flags': '3', sync: 'never' })
})

it.each([
  ['--set quorum', /expected NAME=VALUE/],
  ['--set quorom=2', /unknown setting.*quorum/],
  ['--set nodes=2', /write --nodes/],
  ['--all-bugs many', /all-bugs=many.* is invalid/],
])('refuses %s', (line, message) => {
  expect(() => parse(line)).toThrow(message)
})

it('does not call a setting unknown whose value the seed chooses', () => {
  const command = new Command('sim').exitOverride().configureOutput({ writeErr: () => {} })
  new SettingFlags(command, [setting('r')], { drawn: [setting('n'), setting('r')] })
  expect(() => command.parse(['--set', 'n=2'], { from: 'user' })).toThrow(/each seed.*chaos.*--set n=2/)
})
