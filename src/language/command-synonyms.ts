/** The words that people try for the lab's commands, from everyday English and from Docker, Kubernetes, Jepsen, Toxiproxy and the shell. */

/** Stands for the words that follow a synonym. Without it, they come last. */
export const SYNONYM_ARGUMENTS = 'S'

/** For each command, its synonyms. The value of an option is an example, for a line that has no amount. */
const SYNONYMS_BY_COMMAND: Readonly<Record<string, readonly string[]>> = {
  kill: ['crash', 'stop', 'down', 'terminate', 'shutdown', 'halt', 'fail', 'pkill', 'killall', 'delete pod', 'delete pods', 'delete node'],
  restart: ['start', 'up', 'reboot', 'revive', 'unkill', 'respawn', 'resurrect', 'bounce', 'rollout restart'],
  'kill S as=graceful': ['graceful-stop', 'sigterm', 'kill -term', 'kill -sigterm', 'kill -15'],
  'restart S as=rolling': ['rolling-restart', 'rolling restart'],
  sleep: ['pause', 'freeze', 'suspend', 'hang', 'sigstop', 'kill -stop', 'kill -sigstop', 'kill -19'],
  'sleep random': ['hammer-time'],
  wake: ['resume', 'unpause', 'unfreeze', 'unsleep', 'wakeup', 'thaw', 'sigcont', 'kill -cont', 'kill -sigcont', 'kill -18'],
  powercut: ['poweroff', 'unplug'],
  del: ['delete', 'remove', 'rm', 'unset'],
  get: ['read', 'cat'],
  put: ['write', 'insert', 'store'],
  add: ['increment'],
  abort: ['rollback'],
  keys: ['ls', 'list', 'scan'],
  partition: ['split', 'netsplit'],
  'partition halves': [
    'start-partition',
    'partition-halves',
    'partition-random-halves',
    'partition majority',
    'partition minority',
    'partition random',
  ],
  'partition ring': ['partition-majorities-ring', 'majorities-ring', 'partition majorities-ring'],
  'isolate random': ['partition-random-node', 'partition one'],
  isolate: ['blackhole', 'cordon', 'network disconnect'],
  cut: ['block', 'sever', 'unlink', 'firewall'],
  heal: [
    'reconnect',
    'connect',
    'unpartition',
    'unisolate',
    'uncut',
    'unblock',
    'uncordon',
    'rejoin',
    'stop-partition',
    'network connect',
    'iptables -f',
  ],
  release: ['unhold'],
  'link S delay=200ms': ['slow', 'latency', 'delay', 'lag', 'netem', 'toxic add', 'toxic', 'tc'],
  'link S jitter=50ms': ['jitter'],
  'link S loss=10%': ['loss', 'lossy', 'flaky', 'packet-loss', 'packet loss'],
  'link S dup=10%': ['dup', 'duplicate'],
  'link S reorder=10%': ['reorder'],
  'link S corrupt=10%': ['corrupt'],
  'link S rate=1mbit': ['throttle', 'bandwidth'],
  'link clear': ['fast', 'toxic remove', 'toxic delete', 'link reset', 'link ok', 'link off', 'clear links', 'clear link', 'tc qdisc del'],
  clock: ['skew', 'bump-clock', 'bump-time', 'clock-skew', 'clock skew'],
  'clock S drift=1%': ['drift'],
  'clock all ok': ['reset-clock', 'clock reset'],
  'disk S full': ['fill', 'fill disk', 'disk full', 'enospc'],
  'disk S fail': ['disk fail'],
  'disk S slow=200ms': ['disk slow', 'slow disk'],
  'disk S flip': ['bitflip'],
  'chaos start': ['nemesis', 'monkey', 'nemesis start', 'chaos on'],
  'chaos stop': ['nemesis stop', 'chaos off'],
  'load start': ['workload', 'traffic', 'stress', 'load on'],
  'load stop': ['unload', 'load off'],
  recover: ['fix', 'repair', 'restore'],
  undo: ['revert'],
  'reset nodes=3': ['scale'],
  nodes: [
    'ps',
    'pods',
    'members',
    'member list',
    'get pods',
    'get pod',
    'get po',
    'get nodes',
    'list nodes',
    'node ls',
    'describe',
    'inspect',
  ],
  status: [
    'leader',
    'leaders',
    'who',
    'health',
    'info',
    'state',
    'cluster',
    'cluster-info',
    'faults',
    'endpoint status',
    'endpoint health',
  ],
  metrics: ['stats'],
  events: ['get events'],
  ops: ['history'],
  log: ['logs', 'tail'],
  check: ['verify', 'analyze', 'analyse'],
  expect: ['assert'],
  every: ['repeat', 'loop'],
  step: ['next'],
  'speed 1': ['continue'],
  transfer: ['elect', 'move-leader'],
  join: ['add node', 'add server', 'add member', 'member add'],
  leave: ['unjoin', 'decommission', 'drain'],
  learn: ['tutorial', 'tutorials', 'tour', 'lesson', 'lessons', 'course', 'demo', 'guide', 'intro'],
  help: ['man', 'h', '?', '-h', '--help', 'commands', 'usage'],
  quit: ['exit', 'q', 'bye', 'logout'],
}

const COMMANDS_BY_SYNONYM: ReadonlyMap<string, string> = new Map(
  Object.entries(SYNONYMS_BY_COMMAND).flatMap(([command, synonyms]) => synonyms.map((synonym): [string, string] => [synonym, command])),
)

const SHELL_COMMANDS = ['top', 'sim', 'debug', 'explore', 'replay', 'bench', 'labs']

/** Returns the command for a word or phrase in lower case, perhaps with arguments. */
export function synonymOf(phrase: string): string | undefined {
  return COMMANDS_BY_SYNONYM.get(phrase)
}

/** Like `synonymOf`, but returns only the command's name. */
export function commandMeantBy(phrase: string): string | undefined {
  return synonymOf(phrase)?.split(' ')[0]
}

/** Returns what to do instead of typing a word for which no single line can be suggested. */
export function adviceInsteadOfCommand(word: string, shellHint = (command: string): string => command): string | undefined {
  if (SHELL_COMMANDS.includes(word)) return `In another terminal, run: ${shellHint(`splitbrain ${word}`)}`
  if (word === 'mode') return 'To start a cluster in another mode, type: reset mode=NAME'
  return word === 'clear' ? 'To end all faults, type "recover". To redraw the screen, press ctrl-l' : undefined
}
