/** Declares the rare situations that the MapReduce coordinator and workers handle, so that the simulator can count them. */
import { declareSituations } from '../../../protocol/situations.ts'

export const situations = declareSituations('mapreduce', {
  jobStarted: 'the coordinator started a job',
  mapDone: 'the coordinator accepted the output of a map task',
  reduceStarted: 'a worker began to fetch the pieces of a reduce task',
  jobDone: 'the coordinator accepted the last task of a job',
  jobQueued: 'a client had to wait for the job of another client',
  jobResumed: 'a restarted or newly elected coordinator resumed a job from its task table',
  tableLost: 'a coordinator started without its task table',
  jobRestarted: 'a client learned that its job was started a second time',
  jobCancelled: 'a running job was cancelled, since its client stopped waiting',
  resultRepeated: 'a client asked again for a job that had ended before the current one',
  workerSilent: 'tasks were lost because their worker was silent',
  workerRestarted: 'tasks were lost because their worker had restarted',
  staleReport: 'a report from an earlier incarnation of a worker was ignored',
  outputMissing: 'a map task ran again because its output could not be fetched',
  sourceChanged: 'a reduce task turned to another attempt of the map task that it was fetching',
  backupTask: 'a slow task was given to a second worker',
  lateAttempt: 'an attempt ended after another one had completed its task',
  lostAttemptWins: 'an attempt that was taken to be lost completed its task',
  foreignOrders: 'a worker ignored orders for another execution than its own',
  executionRetired: 'a worker reported an execution that was over, and was told to drop it',
})
