/** Jobs mode: load balancers spread jobs over servers with queues, and a coordinator runs MapReduce and Spark jobs on them. */

import { isNode } from '../../protocol/endpoint-ids.ts'
import type { MachineMode } from '../../protocol/machine-mode.ts'
import type { ControllerLogicFactory } from '../shared/controller/controller-interfaces.ts'
import { councilHeartbeats, unwrapCouncil } from '../shared/controller/council-display.ts'
import { ReplicatedController } from '../shared/controller/replicated-controller.ts'
import { SingleController } from '../shared/controller/single-controller.ts'
import { FIXED_MEMBERS } from '../shared/fixed-members.ts'
import { MESSAGE_LABELS } from '../shared/message-labels.ts'
import { panelSetting } from '../shared/panel-setting.ts'
import { balancerIds } from './balancer/balancer-ids.ts'
import { LoadBalancer } from './balancer/load-balancer.ts'
import { bugs } from './bugs.ts'
import { DEFAULT_WORK, JobsClient } from './client.ts'
import { glossary } from './glossary.ts'
import { predictJobsHealth } from './health-prediction.ts'
import { MapReduceCoordinator } from './mapreduce/coordinator/coordinator.ts'
import { coordinatorIds } from './mapreduce/coordinator/coordinator-ids.ts'
import { situations as taskSituations } from './mapreduce/situations.ts'
import { taskOverviewOf } from './mapreduce/task-overview.ts'
import { bestCoordinatorStatus, commands, describeMapReduceEvent, subjects as taskSubjects } from './mapreduce/view.ts'
import { JobServer } from './node.ts'
import { jobsPicture } from './picture.ts'
import { LiveJobsOptions, parseJobsOptions, settings, validateJobsSettings } from './settings.ts'
import { settledCheck } from './settled-check.ts'
import { situations } from './situations.ts'
import { sparkDataOptions } from './spark/job-options.ts'
import * as spark from './spark/lab-commands.ts'
import { situations as sparkSituations } from './spark/situations.ts'
import { asJobServerStatus, jobsStatusRow, subjects, summarize } from './view.ts'

export const jobs: MachineMode = {
  name: 'jobs',
  settings: [...settings, panelSetting('lineage', 'rounds')],
  presets: {},
  bugs,
  situations: [situations, taskSituations, sparkSituations].flatMap((declared) => Object.values(declared)),
  operations: ['job'],
  commands: [
    {
      name: 'job',
      usage: ['job K [for=T]', 'job K lines="TEXT"', 'job K files=PATH out=PATH', 'job K rounds=N'],
      help: 'sends a job to a balancer, and shows which server ran it; lines=, files= or rounds= splits the job among all servers',
      examples: ['job photo', 'job film for=500ms', 'job photo via=b1', 'job count lines="aba abc cd"', 'job ranks rounds=10'],
      outOfScope: 'jobs store no data that a read could check; to check that every job ended, type: expect settled',
      kind: 'operation',
      args: { K: 'key' },
      duration: { defaultValue: DEFAULT_WORK, help: 'how long the job takes; the default is the setting "work"' },
    },
    ...commands,
    spark.lineageCommand,
  ],
  createNode: (options) => new JobServer(options),
  createClient: (options) => new JobsClient(options),
  createHelper: (options) => {
    if (options.id.startsWith('b')) return new LoadBalancer(options)
    const createController: ControllerLogicFactory = (keeper) =>
      new MapReduceCoordinator(options, keeper, new LiveJobsOptions(options.settings))
    const helpers = coordinatorIds(parseJobsOptions(options.settings).coordinator)
    return helpers.length === 1
      ? new SingleController(createController, false)
      : new ReplicatedController({ ...options, helpers }, createController)
  },
  validateSettings: validateJobsSettings,
  subjects: [...subjects, ...taskSubjects, ...spark.subjects],
  checks: [settledCheck, ...spark.liveChecks],
  topology: {
    defaultNodeCount: 4,
    helperKinds: [
      { letter: 'b', name: 'balancer', inRequestPath: true, redundant: true },
      { letter: 'q', name: 'coordinator', hasDisk: true },
    ],
    helpers: (given) => [...balancerIds(given), ...coordinatorIds(parseJobsOptions(given).coordinator)],
  },
  health: {
    refillsAfterDiskLoss: true,
    predict: predictJobsHealth,
    summarize,
    // Servers talk to each other only in the shuffle of a MapReduce job, and a job that fails there counts by itself.
    needsLink: (a, b) => isNode(a) !== isNode(b),
  },
  data: {
    options: [
      {
        name: 'lines',
        kind: 'text',
        operations: ['job'],
        help: 'input for the MapReduce job K (count or words), such as lines="aba abc cd"; timeout is 30s by default',
        timeoutMs: 30_000,
      },
      {
        name: 'files',
        kind: 'text',
        operations: ['job'],
        help: 'input files, folders or patterns such as *.txt; the job K may be a .ts or .js file with map and reduce; timeout is 10m by default',
        timeoutMs: 600_000,
      },
      { name: 'out', kind: 'text', operations: ['job'], help: 'the output file of a job that uses files=' },
      { name: 'reducers', kind: 'count', operations: ['job'], help: 'how many reduce tasks there are; 2 by default' },
      {
        name: 'combine',
        kind: 'choice',
        choices: ['on', 'off'],
        operations: ['job'],
        help: 'each map task runs the reduce function on its own output first, so that less data is sent',
      },
      ...sparkDataOptions,
    ],
    unsupported: FIXED_MEMBERS,
  },
  load: { mix: { job: 100, sums: 0, ranks: 0 }, nextRequest: spark.sparkLoadRequest },
  chaos: () => ({
    survivesWipe: true,
    driftPercent: 10,
    moments: ['job-begins', 'tasks-lost', 'partitions-lost'],
    variations: [
      [{}, { policy: 'least' }, { policy: 'two-choices' }, { policy: 'pull' }],
      [{}, { balancers: '2' }],
    ],
    mixes: ['job:100', 'job:96,sums:2,ranks:2'],
  }),
  display: {
    banner: {
      claim: 'share the work: requests, MapReduce and Spark',
      tries: ['job photo', 'load start', 'set policy=least'],
      keeps: { word: 'tasks', means: 'the tasks of a MapReduce job, and who does each' },
    },
    glossary,
    userText: 'failures',
    messageLabels: MESSAGE_LABELS,
    routineMessages: ['ping', 'here', councilHeartbeats],
    readableMessage: unwrapCouncil,
    counters: (status) => {
      const server = asJobServerStatus(status)
      return server === null ? {} : { 'jobs-done': server.done, 'jobs-refused': server.refused, 'jobs-failed': server.failed }
    },
    picture: { draw: jobsPicture },
    statusRow: jobsStatusRow,
    jobProgress: (all) => taskOverviewOf(bestCoordinatorStatus(all)),
    describeEvent: describeMapReduceEvent,
  },
}
