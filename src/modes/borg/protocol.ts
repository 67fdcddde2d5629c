/** Borg (Verma and others, EuroSys 2015), reduced to placing tasks on machines and replacing them. See docs/modes/borg.md. */
import { borglet } from './borglet.ts'
import { cell, sometimes } from './guarantees.ts'
import { master } from './master.ts'
import { MASTER, p } from './messages.ts'
import { operations, workload } from './operations.ts'
import { picture } from './picture.ts'
import { scenarios } from './scenarios.ts'
import { describe, queries, subjects, summary, view } from './view.ts'

export default p.define({
  name: 'borg',
  nodes: 6,
  roles: { n: borglet, [MASTER]: master },
  client: { route: () => MASTER },
  operations,
  workload,
  probe: { f: 'jobs' },
  answerCodes: ['not-down'],
  settings: {
    cores: { default: 4, kind: 'count', min: 1, max: 16, fixed: true, help: 'cores of each machine' },
    racks: {
      default: 3,
      kind: 'count',
      min: 1,
      max: 9,
      fixed: true,
      help: 'how many racks there are; machines are divided evenly among them',
    },
    spread: { default: true, help: "whether the scheduler spreads a job's tasks over racks and machines" },
    fit: {
      default: 'best',
      choices: ['best', 'worst'],
      help: 'where a task goes: best (the fullest machine with room) or worst (the emptiest)',
    },
    silence: {
      default: 1000,
      kind: 'duration',
      min: 1000,
      max: 600_000,
      fixed: true,
      help: 'how long a machine may be silent before it is declared down',
    },
    moveRate: {
      default: 10,
      kind: 'count',
      min: 1,
      max: 1000,
      help: 'how many tasks per second the master moves away from machines that are down',
    },
    unreachable: {
      default: 'move',
      choices: ['move', 'wait', 'lease'],
      fixed: true,
      help: 'what happens to the tasks of a silent machine: move (start them elsewhere), wait (do nothing), lease (the machine stops them, then they move)',
    },
  },
  configure: (random) => ({
    nodes: random.between(3, 6),
    settings: {
      racks: random.between(1, 3),
      spread: random.chance(0.7),
      fit: random.pick(['best', 'worst']),
      moveRate: random.pick([2, 10, 100]),
      unreachable: random.pick(['move', 'move', 'wait', 'lease']),
    },
  }),
  guarantees: { cell },
  sometimes,
  recovers: { mustAnswer: true },
  progress: { quorum: 1 },
  scenarios,
  bugs: {
    'never-kill-twin': { breaks: 'a machine that answers again must stop the tasks that the master has moved elsewhere', caughtBy: 'cell' },
    'send-changes-only': {
      breaks: 'every message from the master to a machine (a poll) lists all tasks that the machine should run',
      caughtBy: 'cell',
    },
    'obey-old-poll': { breaks: 'a machine ignores an old poll that arrives after a newer poll', caughtBy: 'cell' },
    'start-before-stop': { breaks: 'a machine frees cores before it starts new tasks', caughtBy: 'cell' },
    'send-before-store': { breaks: 'the master saves a task assignment to disk before it tells the machine', caughtBy: 'cell' },
    'prod-preempts-prod': { breaks: 'production tasks do not preempt one another', caughtBy: 'cell' },
    'needless-victim': { breaks: 'a task is preempted only if its cores are needed', caughtBy: 'cell' },
    'replace-before-stop': { breaks: 'a preempted task is placed again only after its machine has confirmed the stop', caughtBy: 'cell' },
    'ignore-lease': { breaks: 'with unreachable=lease, a machine stops its tasks before the master replaces them', caughtBy: 'cell' },
  },
  view,
  picture,
  queries,
  subjects,
  summary,
  describe,
  about: {
    routineMessages: ['poll', 'report'],
    claim: 'run the tasks that a master assigns to them',
    alone: 'runs the tasks that a master assigns to it',
    tries: ['submit web tasks=3', 'kill host(web.0)', 'cell'],
    helpers: { v: 'master' },
    glossary: {
      master: 'The process v0, the Borgmaster. It stores the jobs, assigns their tasks to machines, and polls the machines.',
      borglet: 'The agent on each machine. It starts and stops tasks as the polls say, and reports what runs.',
      task: 'One of the identical parts of a job, such as web.0. It needs cores on one machine.',
      attempt: 'One placement of a task on a machine. A task that is replaced gets a new attempt.',
      preemption: 'The master stops a task to make room for one of a higher priority. The victim becomes pending again.',
      rack: 'Machines that share a switch and a power supply, and so tend to fail together.',
    },
  },
})
