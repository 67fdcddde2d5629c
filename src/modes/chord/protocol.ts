/** Chord (Stoica, Morris, Karger, Kaashoek and Balakrishnan, SIGCOMM 2001), with Zave's corrected ring maintenance. See docs/modes/chord.md. */
import { always, guarantees, sometimes } from './guarantees.ts'
import { config, keyProblem, plural, settingsProblem } from './identifiers.ts'
import { actions, node } from './node.ts'
import { picture } from './picture.ts'
import { scenarios } from './scenarios.ts'
import { type LookupResult, p, type SurveyResult } from './state.ts'
import { describe, queries, subjects, summary, view } from './view.ts'

const MAX_SILENCE_MS = 600_000
const INVARIANT = 'live successors and enough principals'

export default p.define({
  name: 'chord',
  nodes: 8,
  roles: { n: node },
  resendMs: 500,
  operations: {
    lookup: {
      help: 'finds the node that owns KEY, and shows the path. A number is a place on the circle, and any other key is hashed',
      args: { key: 'text' },
      examples: ['lookup city', 'lookup 200 via=n3'],
      readOnly: true,
      timeoutMs: 6000,
      validate: ({ key }, context) => keyProblem(key, config(context)),
      format: ({ key, owner, path }: LookupResult) => `${owner.node} owns ${key}; ${plural(path.length - 1, 'hop')}: ${path.join(' > ')}`,
    },
    // A survey changes no pointer. It is not `readOnly`, because a client would then start it again on another node with each resend.
    survey: {
      help: 'looks up random keys from random nodes, and prints the mean number of hops',
      options: { lookups: { default: 200, kind: 'count', min: 1, max: 2000, help: 'how many keys to look up' } },
      examples: ['survey', 'survey lookups=500 via=n1'],
      timeoutMs: 60_000,
      format: ({ lookups, mean }: SurveyResult) => `mean ${mean} hops in ${plural(lookups, 'lookup')}`,
    },
  },
  workload: ({ unique }) => ({ f: 'lookup', args: { key: `key-${unique}` } }),
  probe: { f: 'lookup', args: { key: 'probe' } },
  settings: {
    successors: { default: 3, kind: 'count', min: 1, max: 8, fixed: true, help: 'how many successors each node keeps in its list' },
    outside: { default: 1, kind: 'count', max: 126, fixed: true, help: 'how many of the highest-numbered nodes start outside the ring' },
    bits: { default: 16, kind: 'count', min: 2, max: 32, fixed: true, help: 'how many bits the identifier of a node or key has' },
    ids: { default: 'hash', fixed: true, help: 'the identifiers of the nodes, such as 0,1,3,7, or "hash" to hash their names' },
    silence: {
      default: 1000,
      kind: 'duration',
      min: 400,
      max: MAX_SILENCE_MS,
      help: 'how long a neighbour may be silent until it counts as dead',
    },
    stabilise: {
      default: 'auto',
      choices: ['auto', 'manual'],
      help: 'whether nodes stabilise by themselves (auto) or only on command (manual)',
    },
    fingers: { default: true, help: 'whether lookups use fingers (shortcuts across the ring), or only successors' },
    autoJoin: { default: false, help: 'whether nodes outside the ring join by themselves, at random times' },
  },
  validate: (nodes, settings) => settingsProblem(nodes, config({ settings })),
  // Zave assumes that only the dead are silent. Every random fault ends, so `silence` must outlast them all. The scenarios add the deaths.
  configure(random) {
    const [successors, outside] = [random.between(1, 3), random.between(1, 4)]
    const nodes = successors + outside + random.between(1, 2)
    return { nodes, settings: { successors, outside, silence: MAX_SILENCE_MS, autoJoin: true } }
  },
  // Chord assumes that only dead nodes are silent, so no fault may outlast this timeout.
  faults: { settings: { silence: '10m' } },
  guarantees,
  always,
  sometimes,
  recovers: { mustAnswer: true },
  scenarios,
  bugs: {
    'adopt-unasked': { breaks: 'a node accepts a new successor only after that successor has answered it', caughtBy: INVARIANT },
    'join-without-list': { breaks: 'a joining node copies a whole successor list', caughtBy: INVARIANT },
    'never-copy-list': { breaks: "each stabilisation copies the successor's list", caughtBy: 'one-ring' },
    'keep-dead-predecessor': {
      breaks: 'a dead predecessor is replaced by the next node that sends a notify message',
      caughtBy: 'one-ring',
    },
    'finger-as-owner': { breaks: "only a key's predecessor can name its owner", caughtBy: 'owners' },
  },
  actions,
  view,
  picture,
  queries,
  subjects,
  summary,
  describe,
  about: {
    routineMessages: [
      'get-pointers',
      'pointers',
      'busy',
      'notify',
      { type: 'route', flag: 'background' },
      { type: 'routed', flag: 'background' },
    ],
    claim: 'find the owner of a key on a ring',
    tries: ['lookup city', 'kill owner(city)', 'ring'],
    glossary: {
      successor: 'The next node clockwise on the circle. Each node keeps a list of several, in case the first one dies.',
      predecessor: 'The previous node on the circle. A node learns of a newcomer by asking its successor for this pointer.',
      finger: 'A shortcut to the owner of the place 1, 2, 4, 8, … ahead of a node. Fingers make lookups fast; successors make them right.',
      hop: "One step of a lookup, in which it asks one node. The last node asked is the key's predecessor, which names the owner.",
      stabilisation: "A node asks its successor for that node's list and predecessor, corrects its own list, and notifies the successor.",
      principal:
        'A member that no successor list skips. The ring is safe while there are more principals than entries in a successor list.',
    },
  },
})
