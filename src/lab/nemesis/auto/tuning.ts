/**
 * The probabilities and durations of `faults=auto`. Each comment says what a value is for; few are the result of a measurement. A change
 * of any value gives saved rounds other faults, so new behaviour needs an option of `chaos start`.
 */

/** The bounds of a uniform draw. */
export type Range = readonly [low: number, high: number]

export const CHANCE = {
  /** A background kind of the swarm accompanies an episode. Each kind is often absent, so that it does not always hide another. */
  background: 0.4,
  /** Follow-up faults wait for a given kind of moment. Otherwise the most frequent moment would get them all. */
  watchesMoment: 0.5,
  /** An episode is long. That takes up a quarter of a round, and is seldom needed if the mode states its timeouts. */
  longWithStatedTimeouts: 0.03,
  /** The same if the timeouts are a guess, which may be too short. */
  longWithGuessedTimeouts: 0.15,
  /** An episode that is not long ends before the system reacts, which tests retries in place of a failover. */
  short: 0.2,
  /** The victim is a leader, whose loss starts the most recovery code. */
  victimLeads: 0.7,
  /** Another victim is a helper. A cluster has fewer of them than nodes. */
  victimIsHelper: 0.3,
  /** A follow-up fault strikes a little after its moment, when the first messages are on their way. */
  followUpIsLate: 0.5,
  /** A follow-up fault is brief, so that its victim returns to the same situation. */
  followUpIsBrief: 0.6,

  /** An episode aims at an action, if there are any. The others keep their victims, which are mostly leaders. */
  aimsAtAction: 0.75,
  /** Such an episode is short, since its moment matters more than its length, and more moments fit into a round. */
  aimedIsShort: 0.6,

  /** A partition has overlapping sides. Most do not, since only a clean split forces a failover. */
  sidesOverlap: 0.3,
  /** Overlapping sides form a ring of majorities, and not a bridge. */
  ring: 0.5,
  /** A server outside the victim's group is in its minority. Most stay outside, so that the majority can use them. */
  strangerInMinority: 0.2,
  /** A one-way cut leaves the victim deaf, and not mute. A deaf leader still holds off an election. */
  victimIsDeaf: 0.6,
  /** Late answers are those to the clients, and not those to the victim, which may act on them after its replacement. */
  clientsAnsweredLate: 0.3,

  /** A crash hits one process, so that the others go on without it. */
  killsOne: 0.7,
  /** A power cut hits one process. That is rare, since the other replicas hide what one disk loses. */
  powerCutOfOne: 0.15,
  /** A power cut leaves a partly written record, which recovery must discard. */
  tornWrite: 0.3,
  /** Damage flips a bit, which a checksum must find. Otherwise it cuts off the end of a file, which none can. */
  damageFlips: 0.6,
  /** A paused process wakes up cut off, so that no message tells it what has changed. */
  wakesCutOff: 0.5,
  /** A clock drifts, and does not jump, if the mode tolerates drift. */
  clockDrifts: 0.5,
  /** A drifting clock is slow, which makes its owner trust a lease for too long. */
  driftIsSlow: 0.75,

  /** A change of members removes a node, and does not add one. */
  memberLeaves: 0.5,
  /** A removed node keeps running and may disturb the others, or an added one has no vote. */
  unusualMember: 0.5,
  /** Before a manual failover the leader is cut off, and not killed, so that two nodes may take writes. */
  oldLeaderRuns: 0.6,
} as const

/** Durations, as multiples of the time that a failover takes. */
export const FAILOVERS = {
  /** Background faults begin first, so that the main fault meets their effect. */
  beforeMainFault: [0.2, 0.4],
  /** Follow-up faults stay possible, since much of the repair, such as the transfer of a snapshot, comes just after a fault. */
  afterMainFault: [0.3, 0.3],
  /** The same after a wipe that `with=` or `kinds=` gives a background. The clients must find the empty node again while its repair is still disturbed. */
  afterAccompaniedWipe: [1.5, 1.5],
  /** Lets the majority of a partition commit writes that the minority misses. */
  whileMinorityIsOut: [1, 1.5],
  /** Ends before the system reacts. */
  shortFault: [0.05, 0.5],
  /** Outlasts the stated timeouts, where no successor can be awaited. */
  usualFault: [1, 1.8],
  /** Lets the others elect a leader and take writes, in case the victim led. Longer faults would leave too little time for the turns. */
  faultInTurn: [1.5, 2],
  /** Outlasts timeouts that the mode does not state. */
  longFault: [4, 7],
  /** The clients must find the successor, and write there, before the old leader's answers are wrong. */
  afterSuccessor: [0.5, 1.1],
  /** Without a majority, more time changes little. */
  withoutMajority: [0, 0.4],

  /** About the time of a few messages. */
  beforeLateFollowUp: [0, 0.05],
  /** Ends before the others react. */
  briefFollowUp: [0, 0.2],
  /** May or may not cause another failover. */
  longerFollowUp: [0.6, 1.2],

  /** Longer than `beforeClosing`, so that the answers are still on their way when their connections close. */
  delayOfLostAnswers: [0.3, 0.5],
  /** Lets some requests take effect. */
  beforeClosing: [0.15, 0.25],
  /** Lets some clients lose an answer, which they retry across the next fault. */
  whileLosingAnswers: [0.2, 0.5],
  /** Near a client's timeout, so that some answers arrive after a retry. */
  delayToClients: [0.4, 1.2],
  /** Up to a failover, so that the victim hears what is no longer true. */
  delayToVictim: [0.4, 1],
  /** Lets answers get on their way before the victim is cut off. */
  beforeMuting: [0.1, 0.6],
  /** Far below the timeouts, so that messages overlap and the system keeps serving. */
  delayOfAllLinks: [0.01, 0.08],
  /** The mean of an exponential delay, of which only the tail comes near the timeouts. */
  delayOfDuplicates: [0.02, 0.12],

  /** Lets the others commit writes that the node misses. */
  whileMemberIsOut: [0.3, 1],
  /** Lets the command of a service's `leave` or `join` begin. */
  beforeFaultInChange: [0.05, 0.4],
  /** Lets requests meet the new roles. */
  afterMaintenance: [0.2, 0.6],
  /** A system that fails over by itself gets the time to do so. */
  beforePromotion: [0.8, 1.4],
  /** Lets the new leader take writes before the old one returns. */
  afterPromotion: [0.3, 0.8],
} as const satisfies Record<string, Range>

/** The bounds of whole numbers. */
export const AMOUNT = {
  /** More than two would seldom find their moments within one episode. */
  followUps: [0, 2],
  /** The least length of a calm period, in percent of a failover. It is short, so that a fault can meet an unfinished repair. */
  calmPercent: [10, 40],
  /** Most requests need a retry, but some are answered. */
  lostAnswersPercent: [40, 80],
  /** Low enough for a quorum to form. */
  lossPercent: [5, 25],
  /** A duplicate stops no request, so the share can be high. */
  duplicatesPercent: [30, 70],
  /** The time of a sync, in percent of a failover. It leaves writes unsynced, but causes no timeout. */
  slowDiskPercent: [6, 20],
  /** The pause before the next action. An action over slow links takes longer, so several overlap. */
  betweenActionsMs: [100, 900],
  /** The delay on the links of an action's nodes. It is far above the jitter of a replay, and a round trip stays below common timeouts. */
  actionDelayMs: [50, 300],
  /** The time from an action's start to its fault, in percent of that delay. An action takes up to a few round trips. */
  beforeAimedFaultPercent: [50, 1200],
  /** Longer than the usual leases. */
  clockJumpSeconds: [1, 20],
} as const satisfies Record<string, Range>
