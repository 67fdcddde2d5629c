/**
 * Replaces current terms (shard, replica, fallback node, partition, incarnation) in an answer with the words that earlier versions printed.
 */

/** Replacements from current to earlier terms. Each pattern includes context, so that a key or value with the same word is untouched. */
const TERM_CHANGES: readonly (readonly [now: RegExp, before: string])[] = [
  [/(?<=^map \d+: \d+ |\bare one |\bno |\bneeds (?:a|the) |\bof the new |\bkey (?:is|in) a |\brefused: the |\bmoving: the )shard/g, 'part'],
  [/\b(shows all|opened all|all|other|\d+|need) shards(?=$| are | move| still| yet| that hold)/g, '$1 parts'],
  [/\bthe shard of (?=this key)/, 'the part of '],
  [/(?<=^|map \w+: )replicas (?=n\d|none)/g, 'homes '],
  [/(?<=\b(?:their new|on its|: its|knows the|among the|first|with their|all \d+|has \d+|\d\/\d+|partition's) )replica/g, 'home'],
  [/^(n\d+ +(?:no )?)replica\b/, '$1home'],
  [/(?<=so no |it is a )replica\b/, 'home'],
  [/\breplicas are different nodes/, 'homes are different nodes'],
  [/(?<=n\d+) is the fallback for /g, ' stands in for '],
  [/\bfallback nodes for /, 'nodes stand in for '],
  [/(?<!\S)(\S+) has no fallback node now/, 'no node stands in for a home of $1 now'],
  [/\ba hinted handoff\b/, 'a hint that came home'],
  [/(?<=\d )partition(?=s?, (?:placed by|dealt to))/, 'equal part'],
  [/, a partition each\b/, ', a part each'],
  [/^(strategy +)partitions( .*)partitions split$/, '$1parts$2parts cut anew'],
  [/(?<=each |from |to )incarnation(?= \d| of each node)/g, 'life'],
  [/(?<=(?:n1 or|try) )replica\(/, 'home('],
]

export function withLegacyTerms(line: string): string {
  return TERM_CHANGES.reduce((text, [now, before]) => text.replace(now, before), line)
}

/** Version 0.2.0 called Dynamo's key ranges partitions, and did not tell predicted failures of writes from observed ones. */
export function withHealthTermsOf020(line: string): string {
  return line
    .replace(/\bkey range(?= \d+\/\d+ replicas)/, 'ring partition')
    .replace(/\b(\d+)\/(\d+) key ranges\b/, '$1 of $2 partitions')
    .replace(/\bkey range(?=s?\b)/g, 'partition')
    .replace(/\bwrites should fail:/, 'writes fail:')
}

/** Version 0.7.0 called the lab's reads the test reads. */
export function withHealthReasonsOf070(line: string): string {
  return line
    .replace(/(?<=no answer to )the lab's reads|the lab's reads(?= wait for)/g, 'test reads')
    .replace(
      /\bthe lab cannot read through ([a-z]+\d+)((?: [a-z]+\d+)*(?: and \d+ more)?)/,
      (_, first, others) => `${first}${others} ${others === '' ? 'does' : 'do'} not answer test reads`,
    )
}

/** Version 0.6.0 called the test reads the probe. */
export function withHealthReasonsOf060(line: string): string {
  return line
    .replace(
      /\b((?:[a-z]+\d+ )+(?:and \d+ more )?)(?:does|do) not answer test reads\b/,
      (_, ids) => `the probe fails through ${ids.trim()}`,
    )
    .replace(/\btest reads wait for\b/, 'the probe waits for')
    .replace(/\bno answer to test reads\b/, 'no answer to the probe')
}

const DYNAMO_SUSPICIONS = ['fallback nodes for', 'no fallback node for', 'strict quorum without']

/** Version 0.5.0 did not put the known failure before the reason of the health, and Dynamo's reason named the kind of its quorum. */
export function withHealthReasonsOf050(line: string): readonly string[] {
  const [, head, reason] = /^(.*\b(?:degraded|unhealthy): )(.+)$/.exec(line) ?? []
  if (head === undefined || reason === undefined) return []
  const withoutFailure = reason.replace(/^[^;]+; /, '')
  const suspected = /^nodes get no answer from ([^;]+)|^(.+?) (?:is|are) (?:down|cut off[^;]*)/
  const ofDynamo = DYNAMO_SUSPICIONS.flatMap((phrase) => [
    reason.replace(suspected, `${phrase} $1$2`),
    withoutFailure.replace(suspected, `${phrase} $1$2`),
    reason.replace(/^.+ cut off from [^;]*/, `${phrase} the other side`),
  ])
  const ofProbe = reason.replace(/writes (?:should )?fail: (?:\d+ of \d+ up|no majority).*/, 'no answer to the probe in 2 s')
  const reasons = [withoutFailure, ...ofDynamo, ofProbe.replace(/^[^;]+; /, '')]
  return [...new Set(reasons)].filter((text) => text !== reason).map((text) => `${head}${text}`)
}

/** The help of version 0.4.0 defined the health by the probe alone. */
const HEALTH_DEFINITIONS: readonly (readonly [now: string, before: string])[] = [
  [
    'nothing has failed (degraded: something has, but the store still serves; unhealthy: it does not)',
    'the store answers through every node (degraded: only some nodes; unhealthy: no node)',
  ],
  [
    'a node, a link or a disk has failed, or some requests do, but the store still serves',
    'the store still answers, but not through every node, or a part of it is in trouble',
  ],
  ['nothing in the cluster has failed (observed)', 'the cluster answers through every node (observed)'],
  ['something has failed, but the cluster serves (observed)', 'the cluster answers through only some nodes (observed)'],
  ['the cluster does not serve (observed)', 'the cluster answers through no node (observed)'],
]

/** Version 0.4.0 spoke of clients where only the probe had asked, and did not name the ends of a cut link. */
export function withHealthReasonsOf040(line: string): readonly string[] {
  const common = HEALTH_DEFINITIONS.reduce((text, [now, before]) => text.replace(now, before), line)
    .replace(/\bthe probe fails through\b/, 'no answer through')
    .replace(/\bthe probe waits for\b/, 'no answer yet through')
    .replace(/\bthe primary gets no answer from\b/, 'the primary cannot reach')
    .replace(/\b(?:[a-z]\d+ )+(?:and \d+ more )?(?:is|are) cut off[^;]*(?=;)/, 'links are cut')
  const perNode = common.replace(/\bno answer to the probe\b/, 'no answer through any node')
  const silent = line.replace(
    /\b((?:n\d+ )+(?:and \d+ more )?)(?:is|are) (?:down|cut off.*)$/,
    (_, ids) => `no answer through ${ids.trim()}`,
  )
  return [common, perNode, silent, common.replace(/\bthe probe is answered\b/, 'clients are served')]
}

/** Sentences of version 0.3.0 in reports such as `status`, which have no code that a lab could name instead. */
export function withReportTermsOf030(line: string): string {
  return line
    .replace(/\bno majority \(needs (?=\d)/, 'no majority (')
    .replace(/\bstrict quorum without /, 'fallback nodes for ')
    .replace(/\bthe command ring call\b/, 'the commands ring and merkle call')
}
