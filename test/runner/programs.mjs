// The programs that tests and labs need beside Node, and the rule that decides what happens without one.

/** How to install each program. */
export const INSTALL = {
  etcd: 'apt install etcd-server',
  redis: 'apt install redis-server',
  postgres: 'apt install postgresql',
  nats: 'apt install nats-server',
  galera: 'apt install mariadb-server',
  mongodb: 'PATH="$PATH:$(bash .ci/install-mongodb)"',
  rabbitmq: 'apt install rabbitmq-server && npm ci --prefix examples/rabbitmq',
  zookeeper: 'apt install libzookeeper-java default-jdk-headless gcc libc6-dev',
  chromium: 'apt install chromium',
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

/** Whether a test or lab fails without `program`. Otherwise it is skipped, and the summary counts it. */
export function isRequired(program, env = process.env) {
  return env.SPLITBRAIN_REQUIRE_SERVERS === '1' && !(program === 'mongodb' && env.SPLITBRAIN_WITHOUT_MONGODB === '1')
}

export function describeMissing(program) {
  return `${program} is not installed (${INSTALL[program]})`
}

/** Returns the server that the labs of a mode need, if any. */
export function programOfMode(mode) {
  if (mode === 'redis-cluster') return 'redis'
  return Object.hasOwn(INSTALL, mode) ? mode : undefined
}
