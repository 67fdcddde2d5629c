/** Maelstrom mode: each node is a user's program, in any language, that speaks Maelstrom's protocol of JSON lines. */

import type { Mode, Settings } from '../../protocol/mode.ts'
import { WORKLOAD_CHECK } from '../../protocol/mode-checks.ts'
import { drawStderrView } from '../shared/stderr-view.ts'
import { predictHealth } from '../shared/uncertain-health.ts'
import { dataCommandsOf } from './commands.ts'
import { nodeIdsOf, nodeNamesOf, parseMaelstromOptions, settings, workloadOf, workloadOptionsOf } from './settings.ts'
import { counters, statusRow, subjects, summarize } from './view.ts'

/** The mode before its settings are known. `forSettings` adds what depends on the workload. */
export const maelstrom: Mode = {
  name: 'maelstrom',
  driver: 'maelstrom',
  settings,
  presets: {},
  bugs: [],
  operations: [],
  forSettings,
  validateSettings,
  subjects,
  checks: [WORKLOAD_CHECK],
  topology: { nodeIds: (count, given) => nodeIdsOf(given, count), services: ['lin-kv', 'seq-kv', 'lww-kv', 'lin-tso'] },
  faults: {
    refused: {
      clock: 'the programs read the clock of this computer, which the lab cannot move',
      disk: 'the programs write their files themselves, not through the lab',
      powercut: 'the lab cannot tell which data a program has synced to disk. Use "kill" or "wipe" instead',
      corrupt: 'the messages have no checksum, so a node could not notice the damage',
    },
  },
  chaos: () => ({
    onRequest: {
      kill: 'most such nodes keep nothing on disk',
      dup: "Maelstrom's network delivers no message twice",
    },
    // A node may drop a request, and leave the retry to its client.
    answers: 'some',
  }),
  health: { refillsAfterDiskLoss: true, predict: predictHealth, summarize },
  display: {
    userText: 'replies',
    counters,
    statusRow,
    createView: () => drawStderrView,
    describeEvent: (_node, { type, text }) => (type === 'problem' ? `warning: ${String(text)}` : null),
  },
}

function forSettings(given: Settings): Mode {
  const workload = workloadOf(given)
  const nodes = nodeIdsOf(given, Number(given.nodes))
  const commands = dataCommandsOf(workload)
  const examplesOf = (isRead: boolean): string[] =>
    workload.commands.flatMap(({ readOnly = false, example }) => (readOnly === isRead ? [example] : []))
  const [write = 'load start'] = examplesOf(false)
  const [read = 'check'] = examplesOf(true)
  const helpOf = (line: string): string => workload.commands.find(({ example }) => example === line)?.help ?? 'see below'
  const claim = `your program for the ${workload.name} workload`
  return {
    ...maelstrom,
    operations: commands.map(({ name }) => name),
    commands,
    health: { ...maelstrom.health, ...(workload.probe === null && { serviceProbe: 'none' }) },
    load: {
      ...maelstrom.load,
      hasOwnWorkload: true,
      hasFixedClients: true,
      clients: workloadOptionsOf(given, nodes, workload).concurrency,
    },
    display: {
      ...maelstrom.display,
      banner: {
        claim: `run ${claim}`,
        alone: `runs ${claim}`,
        tries: [write, `isolate ${nodes[0]}`, read],
        triesHelp: [helpOf(write), helpOf(read)],
        keeps: { word: 'stderr', means: 'the last lines that each node wrote to standard error' },
      },
    },
  }
}

function validateSettings(given: Settings, nodes: number): string | null {
  try {
    if (parseMaelstromOptions(given).bin === null) return 'maelstrom mode needs the program that the nodes run: set bin, as in --bin ./node'
    const names = nodeNamesOf(given, nodes)
    if (names.length !== nodes)
      return `the setting node-names has ${names.length} names, but there are ${nodes} nodes. Give one name for each node`
    if (new Set(names).size !== nodes) return 'the setting node-names has a name twice. Give each node a different name'
    const workload = workloadOf(given)
    const options = workloadOptionsOf(given, names, workload)
    return workload.validate?.(options) ?? null
  } catch (error) {
    if (error instanceof RangeError) return error.message
    throw error
  }
}
