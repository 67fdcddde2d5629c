/** Applies `ModeFaults.refused`: removes those faults from the command table, and words the error for a user who types one. */
import type { Mode } from '../../protocol/mode.ts'
import { CHAOS_FAULTS, type ChaosFault } from '../command-ast.ts'
import { type CommandSpec, TIME_LIMIT_OPTION } from './command-spec.ts'

/** The commands and `link` options that chaos types to inject and undo each of its faults. */
const CHAOS_FAULT_WORDS: Readonly<Record<ChaosFault, readonly string[]>> = {
  kill: ['kill', 'restart'],
  sleep: ['sleep', 'wake'],
  cut: ['isolate'],
  'one-way': ['cut'],
  loss: ['loss', 'link'],
  delay: ['delay', 'jitter', 'link'],
  powercut: ['powercut', 'restart'],
  dup: ['dup', 'link'],
  reorder: ['reorder', 'link'],
  corrupt: ['corrupt', 'link'],
  clock: ['clock'],
  disk: ['disk', 'disk slow'],
  disconnect: ['disconnect'],
}

const NO_CONNECTIONS = 'its nodes send single messages, and have no connections to reset. Use "cut" or "isolate"'

/** Returns the error for a command or `link` option that the mode refuses, or undefined if it does not refuse it. */
export function faultRefusal({ faults: { refused: refusedFaults = {}, transport } = {}, name }: Mode, word: string): string | undefined {
  if (word === 'disconnect' && transport !== 'tcp') return `${word} does not work in ${name} mode: ${NO_CONNECTIONS}`
  if (word === 'disk sync' && transport !== 'tcp') return `${word} does not work in ${name} mode: it is only for real servers`
  return Object.hasOwn(refusedFaults, word) ? `${word} does not work in ${name} mode: ${refusedFaults[word]}` : undefined
}

/** Like `faultRefusal`, for a fault that `chaos` injects. */
export function chaosFaultRefusal(mode: Mode, fault: ChaosFault): string | undefined {
  return CHAOS_FAULT_WORDS[fault].map((word) => faultRefusal(mode, word)).find((refusal) => refusal !== undefined)
}

/** Returns those of the faults that chaos can inject in this mode. */
export function allowedChaosFaults(mode: Mode, faults: readonly ChaosFault[] = CHAOS_FAULTS): ChaosFault[] {
  return faults.filter((fault) => chaosFaultRefusal(mode, fault) === undefined)
}

/** Removes the commands, `link` options and chaos faults that the mode refuses, so that help and completion do not offer them. */
export function withoutRefusedFaults<C extends CommandSpec>(commands: readonly C[], mode: Mode): readonly C[] {
  return commands.flatMap((command) => {
    if (faultRefusal(mode, command.name) !== undefined) return []
    if (command.name === 'link') return withoutRefusedOptions(command, mode)
    if (command.name === 'disk') return withoutRefusedDiskFaults(command, mode)
    return command.name === 'chaos' ? withoutRefusedChaosFaults(command, mode) : command
  })
}

function withoutRefusedOptions<C extends CommandSpec>(link: C, mode: Mode): C {
  const isAllowed = (option: string): boolean => faultRefusal(mode, option) === undefined
  return {
    ...link,
    usage: link.usage.map((form) => form.replace(/ (\w+)=\S+/g, (text, option: string) => (isAllowed(option) ? text : ''))),
    options: link.options.filter(({ name }) => isAllowed(name)),
  }
}

function withoutRefusedDiskFaults<C extends CommandSpec>(disk: C, mode: Mode): C {
  const isAllowed = (word = ''): boolean => faultRefusal(mode, `disk ${word}`) === undefined
  const hasDeviceFaults = isAllowed('slow')
  const isOffered = (line: string): boolean => isAllowed(line.split(/[ =]/)[2]) && (hasDeviceFaults || !line.endsWith(' ok'))
  return {
    ...disk,
    help: hasDeviceFaults ? disk.help : "damages a stopped server's files: flips a bit, cuts off the end, or restores the snapshot",
    usage: disk.usage.filter(isOffered),
    terms: Object.fromEntries(Object.entries(disk.terms ?? {}).filter(([word]) => isAllowed(word))),
    // Only the faults of the device can end after a time, and they are refused together.
    options: disk.options.filter(({ name }) => isAllowed(name) && (hasDeviceFaults || name !== TIME_LIMIT_OPTION)),
    examples: disk.examples.filter(isOffered),
    args: disk.args.map((arg) => (arg.choices === undefined ? arg : { ...arg, choices: arg.choices.filter(isAllowed) })),
  }
}

function withoutRefusedChaosFaults<C extends CommandSpec>(chaos: C, mode: Mode): C {
  const choices: readonly string[] = ['auto', ...allowedChaosFaults(mode)]
  const refusedChoices = new Map(CHAOS_FAULTS.map((fault) => [fault, chaosFaultRefusal(mode, fault)]))
  const allowedOf = (list: string): string =>
    list
      .split(',')
      .filter((fault) => choices.includes(fault))
      .join(',')
  return {
    ...chaos,
    usage: chaos.usage.map((form) => form.replace(/(?<=faults=)[\w,-]+/, allowedOf)),
    options: chaos.options.map((option) => {
      if (option.name === 'faults') return { ...option, choices, refusedChoices }
      if (option.name !== 'kinds' && option.name !== 'with') return option
      const refusedKinds = new Map(option.choices?.map((kind) => [kind, faultRefusal(mode, kind)]))
      return {
        ...option,
        choices: (option.choices ?? []).filter((kind) => refusedKinds.get(kind) === undefined),
        refusedChoices: refusedKinds,
      }
    }),
  }
}
