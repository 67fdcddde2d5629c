/** Jobs mode: servers that take their time, and load balancers that share the work among them; and larger jobs, which a coordinator cuts into tasks. */
import type { EndpointId } from '../../machine/contract.ts'
import { Alone } from '../council/alone.ts'
import type { MakeDecider } from '../council/decider.ts'
import { OnRaft } from '../council/on-raft.ts'
import { Coordinator } from '../mapreduce/coordinator.ts'
import { coordinatorIds } from '../mapreduce/coordinator-ids.ts'
import { pictureOf } from '../mapreduce/picture.ts'
import { situations as taskSituations } from '../mapreduce/situations.ts'
import { commands, deciding, describe, keySubjects, subjects as taskSubjects } from '../mapreduce/view.ts'
import type { ClusterPort, Mode } from '../mode.ts'
import { Balancer } from './balancer.ts'
import { balancerIds } from './balancer-ids.ts'
import { bugs } from './bugs.ts'
import { JobsClient, USUAL_WORK } from './client.ts'
import { glossary } from './glossary.ts'
import { liveChecks } from './live-checks.ts'
import { predict } from './predict.ts'
import { Server } from './server.ts'
import { LiveOptions, readOptions, refuse, settings } from './settings.ts'
import { situations } from './situations.ts'
import { face, readServer, subjects, summarize } from './view.ts'

function coordinators({ settings: given }: ClusterPort): readonly EndpointId[] {
  return coordinatorIds(readOptions(given).coordinator)
}

export const jobs: Mode = {
  name: 'jobs',
  usualNodes: 4,
  settings,
  presets: {},
  banner: {
    claim: 'share the work',
    tries: ['job photo', 'load start', 'set policy=least'],
    keeps: { word: 'tasks', means: 'the tasks of a MapReduce job, and who does each' },
  },
  glossary,
  bugs,
  situations: [...Object.values(situations), ...Object.values(taskSituations)],
  operations: ['job'],
  loadMix: { job: 100 },
  dataCommands: [
    {
      name: 'job',
      usage: ['job K [for=T]', 'job K lines="TEXT"', 'job K files=PATH out=PATH'],
      help: 'gives a job to a balancer, and answers which server did it; with lines= or files= all servers share it',
      examples: ['job photo', 'job film for=500ms', 'job photo via=b1', 'job count lines="aba abc cd"'],
      value: { kind: 'for', fallback: USUAL_WORK, help: 'how long it takes; the setting work decides by default' },
    },
  ],
  dataOptions: [
    {
      name: 'lines',
      kind: 'text',
      operations: ['job'],
      help: 'K is count or words, and servers share the lines: lines="aba abc cd"; timeout is 30s by default',
      timeoutMs: 30_000,
    },
    {
      name: 'files',
      kind: 'text',
      operations: ['job'],
      help: 'the lines of files, folders or patterns such as *.txt; K may be a .ts or .js file with map and reduce; timeout is 10m by default',
      timeoutMs: 600_000,
    },
    { name: 'out', kind: 'text', operations: ['job'], help: 'the file that gets the result of files=' },
    { name: 'reducers', kind: 'count', operations: ['job'], help: 'how many reduce tasks there are; 2 by default' },
    {
      name: 'combine',
      kind: 'choice',
      choices: ['on', 'off'],
      operations: ['job'],
      help: 'each map task reduces its own pairs first, so that fewer travel',
    },
  ],
  unsupported: {
    join: 'the servers of this mode are fixed: start with --nodes',
    leave: 'the servers of this mode are fixed; kill takes one away',
  },
  refills: true,
  createNode: (options) => new Server(options),
  createClient: (options) => new JobsClient(options),
  helperKinds: [
    { letter: 'b', name: 'balancer', inPath: true, several: true },
    { letter: 'q', name: 'coordinator', disk: true },
  ],
  helpers: (given) => [...balancerIds(given), ...coordinatorIds(readOptions(given).coordinator)],
  createHelper: (options) => {
    if (options.id.startsWith('b')) return new Balancer(options)
    const make: MakeDecider = (keeper) => new Coordinator(options, keeper, new LiveOptions(options.settings))
    const helpers = coordinatorIds(readOptions(options.settings).coordinator)
    return helpers.length === 1 ? new Alone(make, false) : new OnRaft({ ...options, helpers }, make, true)
  },
  refuse,
  predict,
  subjects: [...subjects, ...taskSubjects],
  keySubjects: keySubjects(coordinators),
  commands: commands(coordinators),
  liveChecks,
  counters: (status) => {
    const said = readServer(status)
    return said === null ? {} : { 'jobs-done': said.done, 'jobs-refused': said.refused, 'jobs-failed': said.failed }
  },
  summarize,
  face,
  tasks: (all) => pictureOf(deciding(all)),
  describe,
  checks: [],
}
