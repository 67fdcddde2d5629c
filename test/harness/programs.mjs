// The programs that tests and labs need beside Node, and the rule that decides what happens without one.
import { homedir } from 'node:os'
import { join } from 'node:path'

/** How to install each program. */
export const INSTALL = {
  etcd: 'apt install etcd-server',
  redis: 'apt install redis-server',
  postgres: 'apt install postgresql',
  nats: 'apt install nats-server',
  galera: 'apt install mariadb-server',
  mongodb: 'PATH="$PATH:$(bash .ci/install-conda mongodb)"',
  nomad: 'PATH="$PATH:$(bash .ci/install-conda nomad)"',
  vault: 'PATH="$PATH:$(bash .ci/install-conda vault)"',
  redis8: 'bash .ci/install-conda redis8',
  valkey: 'bash .ci/install-conda valkey',
  rabbitmq: 'apt install rabbitmq-server && npm ci --prefix examples/rabbitmq',
  zookeeper: 'apt install libzookeeper-java default-jdk-headless gcc libc6-dev',
  chromium: 'apt install chromium',
  firefox: 'apt install firefox-esr',
  bash: 'apt install bash',
  fish: 'apt install fish',
  git: 'apt install git',
  perl: 'apt install perl',
  ps: 'apt install procps',
  python3: 'apt install python3',
  ss: 'apt install iproute2',
  tmux: 'apt install tmux',
  unzip: 'apt install unzip',
  xfs_io: 'apt install xfsprogs',
  zsh: 'apt install zsh',
  'node-pty': 'npm ci --include=optional',
  sqlalchemy: 'apt install python3-sqlalchemy python3-psycopg2',
  'recipe-libraries': 'npm ci --ignore-scripts --prefix .ci/recipe-libraries',
  'example-libraries': 'npm ci --ignore-scripts --prefix examples/libraries',
}

/** Returns the folder of executables into which `.ci/install-conda` installs `program`. */
export function condaFolderOf(program) {
  return join(process.env.XDG_CACHE_HOME || join(homedir(), '.cache'), `splitbrain-${program}`, 'bin')
}

/**
 * Whether a test or lab fails without `program`. Otherwise it is skipped, and the summary counts it.
 * `SPLITBRAIN_WITHOUT` lists, with blanks between them, the programs that `.ci/run` has no means to install.
 */
export function isRequired(program, env = process.env) {
  return env.SPLITBRAIN_REQUIRE_SERVERS === '1' && !(env.SPLITBRAIN_WITHOUT ?? '').split(' ').includes(program)
}

export function describeMissing(program) {
  return `${program} is not installed (${INSTALL[program]})`
}

/** Returns the server that the labs of a mode need, if any. */
export function programOfMode(mode) {
  if (mode === 'redis-cluster') return 'redis'
  return Object.hasOwn(INSTALL, mode) ? mode : undefined
}
