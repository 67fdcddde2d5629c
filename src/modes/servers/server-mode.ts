/** Builds what the modes with real servers (etcd, Redis, PostgreSQL, a user's service) have in common. */

import { FATAL_LINE_EVENT } from '../../protocol/fatal-line.ts'
import { DEFAULT_LEADER_LABELS } from '../../protocol/leader-labels.ts'
import { MAX_SERVER_CLIENTS } from '../../protocol/load-limits.ts'
import type { GlossaryEntry, LeaderLabels, Mode, ModeBanner, SettingSpec, Settings } from '../../protocol/mode.ts'
import type { ChaosProfile } from '../../protocol/mode-chaos.ts'
import { PASS_ENV_SETTING, uniteNames } from '../../protocol/program-environment.ts'
import { OUT_OF_SERVICE_SETTING, RECOVERY_TIME_SETTING } from '../../protocol/recovery-time.ts'
import { quotation } from '../../util/quotation.ts'
import { FIXED_MEMBERS } from '../shared/fixed-members.ts'
import { drawStderrView } from '../shared/stderr-view.ts'
import { predictHealth } from '../shared/uncertain-health.ts'
import { withApplication } from './app/app-mode.ts'
import { majorityOf, predictMajorityHealth } from './health-prediction.ts'
import { KEEP_DATA_SETTING, programSetting } from './settings.ts'
import { type ServerColumn, serverStatusRow, serverSubjects, summarizeServers } from './view.ts'

type Capability = 'topology' | 'faults' | 'health' | 'data' | 'load'

/** What a system has in place of the defaults. Each member of a capability replaces the default of that member alone. */
type Overrides = Partial<
  Pick<Mode, 'source' | 'presets' | 'operations' | 'commands' | 'checks' | 'observers' | 'membership' | 'validateSettings'>
> & {
  readonly [Name in Capability]?: Partial<NonNullable<Mode[Name]>>
}

export interface ServerModeSpec extends Overrides {
  readonly name: string
  /** The entry in `drivers/servers/systems.ts`. Default: `name`. */
  readonly driver?: string
  /** What the setting `bin` names, such as `the etcd program`. If omitted, the mode has no such setting. */
  readonly program?: string
  /** The system's own settings. */
  readonly settings?: readonly SettingSpec[]
  /** The system's words for its roles, where they differ from leader, follower and term. Null if the system has no leader. */
  readonly labels?: Partial<LeaderLabels> | null
  /** The columns of the node table, after the role. */
  readonly columns?: readonly ServerColumn[]
  /** Set if the cluster serves exactly while a majority is linked. Otherwise every health prediction is uncertain. */
  readonly needsMajority?: true
  /** The settings of the application that runs unless the user names another. */
  readonly app?: Settings
  /** The system's own subjects of `expect`, beside those of its roles and columns. */
  readonly subjects?: Mode['subjects']
  /** Returns what `chaos` must know of this system. Each member replaces the default. */
  chaos?(settings: Settings): ChaosProfile
  /** The default of the setting `pass-env`. */
  readonly passEnv?: string
  /** The default of the setting `recovery-time`. */
  readonly recoveryTime?: string | undefined
  readonly banner?: Partial<ModeBanner>
  readonly glossary?: readonly GlossaryEntry[]
}

/** The key-value operations that every built-in mode with real servers supports. */
export const SERVER_OPERATIONS: readonly string[] = ['get', 'put', 'del', 'cas', 'add', 'append']

/** The role names of Raft mode and primary mode work with every real server, so that a script written for either runs unchanged. */
const ROLE_ALIASES: NonNullable<LeaderLabels['aliases']> = new Map([
  ['leader', 'lead'],
  ['follower', 'follow'],
  ['followers', 'followAll'],
  ['primary', 'lead'],
  ['backup', 'follow'],
  ['backups', 'followAll'],
])

const OWN_FILES =
  'the servers write their files themselves, so the lab cannot intercept their writes. Use "disk flip", "disk truncate" or "disk restore"'

const DATAGRAM_FAULTS: Readonly<Record<string, string>> = {
  dup: 'TCP discards duplicates, so a server never sees one',
  reorder: 'TCP delivers the bytes of a connection in order',
  corrupt: 'TCP discards a damaged packet and sends it again, so a server never sees the damage. Use the link fault "loss" instead',
}

const REFUSED_FAULTS: Readonly<Record<string, string>> = {
  'disk slow': OWN_FILES,
  'disk full': OWN_FILES,
  'disk fail': OWN_FILES,
  clock: 'the servers read the clock of this computer, which the lab cannot move',
}

/** A truncated log can hide an acknowledged write or a vote, which none of the built-in servers promises to notice. */
export const UNPROMISED_DAMAGE = { damage: 'the system does not promise to survive damaged files' }

export function serverMode({ app, ...spec }: ServerModeSpec): Mode {
  return withApplication(modeOfServers(spec), app)
}

function modeOfServers(spec: Omit<ServerModeSpec, 'app'>): Mode {
  const {
    name,
    driver = name,
    program,
    settings = [],
    columns = [],
    labels: words,
    needsMajority,
    banner,
    glossary = [],
    chaos,
    passEnv,
    recoveryTime = RECOVERY_TIME_SETTING.defaultValue,
    ...own
  } = spec
  // Only a service file's servers may use UDP.
  const hiddenByTcp = driver === 'service' ? {} : DATAGRAM_FAULTS
  const labels = words === null ? null : { ...DEFAULT_LEADER_LABELS, aliases: ROLE_ALIASES, ...words }
  return {
    name,
    driver,
    settings: [
      ...settings,
      ...(program === undefined ? [] : [programSetting(program)]),
      KEEP_DATA_SETTING,
      { ...PASS_ENV_SETTING, defaultValue: uniteNames(passEnv) },
      { ...RECOVERY_TIME_SETTING, defaultValue: recoveryTime },
      OUT_OF_SERVICE_SETTING,
    ],
    presets: {},
    bugs: [],
    operations: SERVER_OPERATIONS,
    checks: ['nothing-lost', 'linearizable'],
    ...own,
    load: { opensSessions: true, maxClients: () => MAX_SERVER_CLIENTS, ...own.load },
    subjects: [...serverSubjects(labels, columns), ...(own.subjects ?? [])],
    topology: { defaultNodeCount: 3, ...(labels !== null && { leaderLabels: labels }), ...own.topology },
    faults: { ...own.faults, refused: { ...hiddenByTcp, ...REFUSED_FAULTS, ...own.faults?.refused }, transport: 'tcp' },
    health: {
      predict: needsMajority ? predictMajorityHealth : predictHealth,
      ...(needsMajority && { faultTolerance: (nodes: number) => nodes - majorityOf(nodes) }),
      summarize: (nodes) => summarizeServers(labels, nodes),
      ...own.health,
    },
    data: { ...own.data, unsupported: { ...(own.membership === undefined && FIXED_MEMBERS), ...own.data?.unsupported } },
    chaos: (given, nodes) => {
      const maintenance = nodes > 1 && own.operations?.includes('switchover') ? [{ command: 'switchover' }] : []
      return { usesHighestRate: true, onRequest: UNPROMISED_DAMAGE, maintenance, ...chaos?.(given) }
    },
    display: {
      banner: {
        claim: `run ${name}`,
        alone: `runs ${name}`,
        tries: ['put city Oslo', `isolate ${labels?.lead ?? 'n1'}`, 'get city'],
        keeps: { word: 'stderr', means: "the last lines of each server's own log" },
        ...banner,
      },
      glossary,
      statusRow: (node, nodes) => serverStatusRow(columns, node, nodes),
      createView: () => drawStderrView,
      describeEvent: (node, { type, text, term, line, isUpdate }) => {
        if (type === FATAL_LINE_EVENT) return isUpdate === true ? null : `${node} logged: ${quotation(String(line))}`
        if (type === 'problem') return `warning: ${String(text)}`
        if (type !== labels?.event) return null
        return `${node} is the ${labels.lead}${typeof term === 'number' ? `, ${labels.term} ${term}` : ''}`
      },
    },
  }
}
