/** Definitions of the terms used in jobs mode, in the order in which a learner should read them. */
import type { GlossaryEntry } from '../../protocol/mode.ts'

export const glossary: readonly GlossaryEntry[] = [
  { word: 'job', means: 'something that keeps a server busy for a while; each job is done by one server' },
  { word: 'balancer', means: 'the process b0 that takes jobs from clients, and gives each one to a server' },
  { word: 'policy', means: 'how a balancer chooses the server for a job: set policy=least' },
  { word: 'round-robin', means: 'one server after the other, whatever they have to do' },
  { word: 'weighted', means: 'in turn too, but some servers get more jobs: weights=3,1' },
  { word: 'least', means: 'the server that has the fewest open jobs, as far as the balancer knows' },
  { word: 'two-choices', means: 'two servers are drawn at random, and the one with fewer open jobs gets the job' },
  {
    word: 'ewma',
    means: 'an average in which new answers weigh more than old ones; the server with the lowest product of it and its open jobs is chosen',
  },
  { word: 'pull', means: 'jobs wait in one queue at the balancer, and a server gets the next one when it has done the last' },
  { word: 'overloaded', means: 'the answer of a server whose queue is full' },
  { word: 'server', means: 'a node that does jobs' },
  { word: 'queue', means: 'the column that says how many jobs wait at a server' },
  { word: 'doing', means: 'the column that says how many jobs a server works on now' },
  { word: 'done', means: 'the column that says how many jobs are finished; for a coordinator, how many tasks' },
  { word: 'refused', means: 'the column that says how many jobs a server did not take, because its queue was full' },
  { word: 'failed', means: 'the column that says how many jobs ended with an error at a server' },
  { word: 'speed', means: 'the column that says how many jobs a server finished in the last second' },
  { word: 'task', means: 'one piece of a MapReduce job; the column shows the one that a server works on' },
  { word: 'waiting', means: 'how many jobs at a balancer, or tasks at a coordinator, still need a server' },
  { word: 'open', means: 'a job is open when the balancer has given it to a server and has no answer yet' },
  { word: 'not-done', means: 'how many jobs a balancer has ended without a result' },
  { word: 'running', means: 'how many tasks of a MapReduce job are being worked on now' },
  { word: 'worker', means: 'a server that does tasks of a MapReduce job' },
  { word: 'standby', means: 'a coordinator that does not decide now, and can take over from the one that does' },
]
