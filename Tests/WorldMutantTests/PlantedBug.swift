import Testing
import WorldMutants

/// A mutant, with the scenario family that finds it and the number of seeds that this takes.
///
/// If few seeds find a mutant, improve the simulator. The simulations do not reliably find these
/// mutants:
///
/// - One majority of a joint configuration commits. That shows only until the others know that the
///   configuration is joint, which takes a millisecond. The explorer finds it.
/// - The acknowledgements of a recovering member count, and its votes do not. The member's old vote
///   would have to be in flight while it crashes, opens and catches up.
/// - A member has recovered as soon as the sender of a snapshot knows it. A majority has what the
///   member lacks, and is not outvoted by members that lack it too. Only a vote request as old as
///   the recovery would show the mistake.
/// - A snapshot is installed before the term is saved. That is harmless, unless a vote is requested
///   in the same batch.
/// - A proposal takes another entry with its index for its own. Its caller was answered before, so
///   the check is only there for readers of the code.
/// - A host lists its copies for a restore while its engine creates one. Its inventory names that
///   copy anyway. `HostCallTests` checks the rule.
/// - An overwrite before the first segment counts as corruption; an initial member with a full disk
///   is never introduced; a snapshot's name or chunk counts as stored although its fsync failed.
///   One seed in hundreds finds these, so each has a test beside its module.
///
/// Three rules of granted leadership have no planted bug:
///
/// - A process that resumes a grant does no harm with this engine, which fsyncs before it sends.
/// - A replica that derives a sibling from a wrong position is corrected before it does harm in
///   nearly all runs.
/// - The lease's margin for drift is in a module that is not copied.
struct PlantedBug: CustomTestStringConvertible, Sendable {
  var mutant: Mutant
  var family: ScenarioFamily
  var seeds: UInt64

  init(_ mutant: Mutant, _ family: ScenarioFamily, seeds: UInt64) {
    self.mutant = mutant
    self.family = family
    self.seeds = seeds
  }

  var testDescription: String { "\(mutant.rawValue), in \(family.rawValue) worlds" }
}

extension PlantedBug {
  /// `SeedCountTests` counts the longest run of seeds, among the first 300, that does not find the
  /// mutant. `seeds` is 1.5 times that number, at most 300, because every change of the product or
  /// of the simulator changes all runs. For the family `moving` the first 80 seeds were counted.
  /// For the families of the sharded store, and for `calling`, the number is a limit, and not a
  /// count.
  static let all: [PlantedBug] = [
    // Raft
    PlantedBug(.grantsTwoVotes, .electing, seeds: 3),
    PlantedBug(.ignoresLogsInVotes, .electing, seeds: 5),
    PlantedBug(.waitsForWhoeverIsRefused, .electing, seeds: 65),
    PlantedBug(.countsOldTerms, .electing, seeds: 300),
    PlantedBug(.truncatesWhatMatches, .torn, seeds: 25),
    PlantedBug(.acknowledgesWhatItHasNot, .electing, seeds: 15),
    PlantedBug(.answersReadsUnconfirmed, .torn, seeds: 115),
    PlantedBug(.answersReadsInANewTerm, .electing, seeds: 75),
    // Recovery
    PlantedBug(.votesWhileItRecovers, .mending, seeds: 110),
    PlantedBug(.goesOnAsIfWhole, .mending, seeds: 25),
    PlantedBug(.forgetsAtARestartThatItRecovers, .mending, seeds: 15),
    PlantedBug(.asksForReadmissionOnce, .rotting, seeds: 20),
    PlantedBug(.keepsTheProgressOfWhoLost, .hoarding, seeds: 55),
    PlantedBug(.takesAWipedReplicaForItself, .rotting, seeds: 70),
    // Node
    PlantedBug(.acknowledgesBeforeTheSync, .failing, seeds: 20),
    PlantedBug(.doesNotSyncWhoIsAMember, .changing, seeds: 110),
    PlantedBug(.forgetsItsVoteAtRestart, .electing, seeds: 25),
    PlantedBug(.appliesTwiceAfterRestart, .failing, seeds: 5),
    PlantedBug(.deletesSegmentsBeforeTheSnapshotIsDurable, .failing, seeds: 65),
    PlantedBug(.readsBeforeApplying, .torn, seeds: 85),
    PlantedBug(.keepsItsStateWhenASnapshotComes, .rotting, seeds: 15),
    // Log
    PlantedBug(.doesNotSync, .stormy, seeds: 10),
    PlantedBug(.goesOnAfterAFailedSync, .failing, seeds: 15),
    PlantedBug(.believesWhatItReadsBack, .failing, seeds: 130),
    PlantedBug(.dropsTheTailOfASealedSegment, .mending, seeds: 20),
    PlantedBug(.leavesTheNameUnsynced, .electing, seeds: 6),
    PlantedBug(.losesTheVoteWithASegment, .electing, seeds: 25),
    // Catalog
    PlantedBug(.usesIDsAgain, .hoarding, seeds: 45),
    PlantedBug(.leavesRolesInTheDigest, .failing, seeds: 10),
    PlantedBug(.keepsHalfABatch, .hoarding, seeds: 10),
    PlantedBug(.stampsNoEpoch, .hoarding, seeds: 20),
    // Indexes
    PlantedBug(.keepsAnOldEntry, .moving, seeds: 24),
    PlantedBug(.keepsADroppedIndex, .moving, seeds: 61),
    PlantedBug(.checksOnlyNewKeys, .moving, seeds: 46),
    // Sessions
    PlantedBug(.skipsTheSessionCheck, .torn, seeds: 10),
    PlantedBug(.leavesSessionsOutOfSnapshots, .failing, seeds: 5),
    PlantedBug(.keepsNoRefusals, .torn, seeds: 70),
    PlantedBug(.forgetsAnAnswerThatIsAskedFor, .torn, seeds: 5),
    PlantedBug(.keepsTheNewestAnswerOnly, .torn, seeds: 10),
    PlantedBug(.tellsNobodyOfRefusals, .hoarding, seeds: 3),
    // Leadership
    PlantedBug(.sealsTooFew, .granting, seeds: 33),
    PlantedBug(.grantsToTheLeastAdvanced, .granting, seeds: 7),
    PlantedBug(.comparesOffsetsOnly, .granting, seeds: 969),
    PlantedBug(.ignoresTheOldLease, .granting, seeds: 73),
    PlantedBug(.forgetsLeasesOfEarlierLeaders, .granting, seeds: 475),
    PlantedBug(.countsALostDisk, .granting, seeds: 12),
    PlantedBug(.countsOldReports, .granting, seeds: 15),
    PlantedBug(.handsOverAtOnce, .granting, seeds: 144),
    PlantedBug(.changesVotersAtOnce, .granting, seeds: 160),
    PlantedBug(.splitsWithoutMajority, .granting, seeds: 225),
    PlantedBug(.releasesASplitAtOnce, .granting, seeds: 49),
    PlantedBug(.trustsARestore, .restoring, seeds: 148),
    PlantedBug(.leasesFromTheAnswer, .granting, seeds: 300),
    PlantedBug(.leasesBeforeAssignments, .granting, seeds: 63),
    PlantedBug(.takesOlderAssignments, .granting, seeds: 19),
    PlantedBug(.followsOlderLeaders, .granting, seeds: 400),
    PlantedBug(.servesBeforeItsFirstEntry, .granting, seeds: 16),
    PlantedBug(.readsWithoutLease, .granting, seeds: 100),
    PlantedBug(.writesWhileItFeeds, .granting, seeds: 155),
    PlantedBug(.countsOldVotersOnly, .granting, seeds: 165),
    PlantedBug(.countsNextVotersOnly, .granting, seeds: 475),
    // Copies, drops and restores
    PlantedBug(.countsALostCopy, .losing, seeds: 150),
    PlantedBug(.refillsAsAVoter, .losing, seeds: 150),
    PlantedBug(.renewsNoPlacing, .losing, seeds: 150),
    PlantedBug(.sharesAPlacing, .losing, seeds: 150),
    PlantedBug(.deletesWhatIsKept, .losing, seeds: 150),
    PlantedBug(.forcesTheEmptyCopy, .losing, seeds: 150),
    PlantedBug(.reusesAnIDAtOnce, .lasting, seeds: 150),
    PlantedBug(.forgetsAPurgeEarly, .lasting, seeds: 150),
    PlantedBug(.deletesWithoutEvidence, .restoring, seeds: 150),
    PlantedBug(.parksNoOrphans, .restoring, seeds: 400),
    PlantedBug(.overlooksAnOldCatalog, .restoring, seeds: 150),
    PlantedBug(.adoptsWithoutWaiting, .restoring, seeds: 150),
    PlantedBug(.widensAShard, .restoring, seeds: 150),
    PlantedBug(.trustsTheVotersOfTheBackup, .restoring, seeds: 150),
    PlantedBug(.adoptsNoTables, .restoring, seeds: 150),
    PlantedBug(.countsADoubtfulCopy, .losing, seeds: 150),
    PlantedBug(.derivesFromALostCopy, .losing, seeds: 150),
    PlantedBug(.trustsAnEmptyCopy, .losing, seeds: 150),
    PlantedBug(.splitsAgainstTheHost, .losing, seeds: 150),
    PlantedBug(.splitsAgainstTheEngine, .losing, seeds: 150),
    PlantedBug(.ignoresTheFloor, .restoring, seeds: 150),
    PlantedBug(.electsBelowTheFloor, .restoring, seeds: 200),
    PlantedBug(.trustsAStaleDisk, .restoring, seeds: 150),
    PlantedBug(.forgetsTheFloorAtARestore, .restoring, seeds: 150),
    PlantedBug(.overlooksPromotions, .reporting, seeds: 100),
    PlantedBug(.trustsTheFirstList, .restoring, seeds: 150),
    PlantedBug(.asksForNoFinalList, .restoring, seeds: 300),
    PlantedBug(.parksOnlyListedCopies, .restoring, seeds: 150),
    PlantedBug(.doubtsForEver, .losing, seeds: 60),
    PlantedBug(.ignoresLeasesOfTheOldGroup, .restoring, seeds: 150),
    PlantedBug(.dropsLearnersUnasked, .reporting, seeds: 400),
    // Conditions, and plans for hosted shards
    PlantedBug(.countsLiveNodesOnly, .lasting, seeds: 9),
    PlantedBug(.plansForHostlessNodes, .lasting, seeds: 15),
    PlantedBug(.plansWithIdleVoters, .lasting, seeds: 57),
    PlantedBug(.acceptsAnyHost, .lasting, seeds: 45),
    PlantedBug(.trustsTheLastElection, .reporting, seeds: 10),
    // Sick parts
    PlantedBug(.overlooksStalls, .ailing, seeds: 42),
    PlantedBug(.asksNoFollowers, .ailing, seeds: 42),
    PlantedBug(.accusesNobody, .ailing, seeds: 42),
    PlantedBug(.failsOverForEver, .ailing, seeds: 42),
    PlantedBug(.believesAnyStatus, .ailing, seeds: 42),
    PlantedBug(.forgetsFailedLeaders, .ailing, seeds: 42),
    PlantedBug(.keepsSickVoters, .ailing, seeds: 42),
    PlantedBug(.rebuildsNothing, .ailing, seeds: 42),
    PlantedBug(.overlooksRestartLoops, .ailing, seeds: 42),
    PlantedBug(.feedsNothing, .granting, seeds: 300),
    // The five rules of recovery
    PlantedBug(.comparesSizesOnly, .restoring, seeds: 100),
    PlantedBug(.admitsStrangers, .restoring, seeds: 60),
    PlantedBug(.purgesInAClash, .restoring, seeds: 150),
    PlantedBug(.trustsAnyClock, .losing, seeds: 150),
    PlantedBug(.drainsNoKeptCopies, .losing, seeds: 60),
    PlantedBug(.passesOverTheFurthest, .granting, seeds: 300),
    PlantedBug(.trustsAnOldDisk, .losing, seeds: 60),
    PlantedBug(.forgetsADrop, .restoring, seeds: 150),
    PlantedBug(.stopsWhatWaits, .restoring, seeds: 150),
    PlantedBug(.routesByTheBackup, .restoring, seeds: 150),
    PlantedBug(.movesWithoutAPolicy, .restoring, seeds: 100),
    PlantedBug(.callsLiveNodesSafe, .lasting, seeds: 100),
    PlantedBug(.admitsTwins, .restoring, seeds: 60),
    PlantedBug(.opensTheGate, .restoring, seeds: 150),
    PlantedBug(.routesLate, .restoring, seeds: 150),
    // Slowness
    PlantedBug(.neverStretches, .slowing, seeds: 12),
    PlantedBug(.keepsASlowLeader, .slowing, seeds: 40),
    PlantedBug(.passesTheLeadAround, .slowing, seeds: 20),
    PlantedBug(.discardsBusyLearners, .working, seeds: 8),
    PlantedBug(.awaitsNoWork, .working, seeds: 8),
    PlantedBug(.awaitsWorkForEver, .working, seeds: 8),
    PlantedBug(.usesAnOpeningCopy, .granting, seeds: 40),
    // Space
    PlantedBug(.ignoresTheMarks, .filling, seeds: 40),
    PlantedBug(.forgetsCopiesUnderWay, .filling, seeds: 40),
    PlantedBug(.shedsNothing, .filling, seeds: 40),
    PlantedBug(.overshoots, .filling, seeds: 40),
    PlantedBug(.sendsSizesOnce, .filling, seeds: 40),
    // Work that is put off
    PlantedBug(.overlooksRemovedReplicas, .lasting, seeds: 15),
    PlantedBug(.dropsTheBacklog, .lasting, seeds: 57),
    // Placement. The order of a set differs from process to process.
    PlantedBug(.plansInSetOrder, .hoarding, seeds: 40),
    // Maintenance
    PlantedBug(.failsOverByLoad, .maintaining, seeds: 7),
    PlantedBug(.movesBeforeSettling, .maintaining, seeds: 6),
    PlantedBug(.trustsAnEmptiedReplica, .maintaining, seeds: 34),
    PlantedBug(.replacesAtOnce, .maintaining, seeds: 49),
    PlantedBug(.letsTheLimitChoose, .maintaining, seeds: 16),
    PlantedBug(.promotesOnAnOldReport, .maintaining, seeds: 39),
    PlantedBug(.keepsItsLearners, .maintaining, seeds: 33),
    PlantedBug(.expiresEarly, .maintaining, seeds: 3),
    // Members: identities, addresses, and copies of their directories
    PlantedBug(.believesACopy, .moving, seeds: 30),
    PlantedBug(.countsPresentMembersOnly, .moving, seeds: 15),
    PlantedBug(.writesNoAddresses, .moving, seeds: 5),
    PlantedBug(.tellsNobodyOfAMove, .moving, seeds: 15),
    PlantedBug(.triesOneAddressOnly, .moving, seeds: 110),
    PlantedBug(.keepsTheFirstAddress, .moving, seeds: 45),
    // Members: founding a group, and searching for it
    PlantedBug(.numbersFoundersAsListed, .moving, seeds: 3),
    PlantedBug(.leadsAloneBesideItsGroup, .moving, seeds: 25),
    PlantedBug(.refusesTheLastMember, .moving, seeds: 45),
    PlantedBug(.joinsOnlyOnce, .moving, seeds: 35),
    PlantedBug(.searchesWhereFlagsSayOnly, .moving, seeds: 35),
    PlantedBug(.searchesOnlyToJoin, .moving, seeds: 10),
    // The client: sessions
    PlantedBug(.repeatsInANewSession, .calling, seeds: 100),
    PlantedBug(.hidesAnUnknownOutcome, .calling, seeds: 100),
    PlantedBug(.acknowledgesOpenWrites, .calling, seeds: 100),
    // The client: settling
    PlantedBug(.readsWithoutSettling, .calling, seeds: 100),
    PlantedBug(.forgetsACancelledWrite, .calling, seeds: 100),
    PlantedBug(.takesSilenceForSettled, .calling, seeds: 300),
    PlantedBug(.settlesByAnyLaterWrite, .calling, seeds: 100),
    PlantedBug(.overlooksUnsettledRanges, .calling, seeds: 100),
    PlantedBug(.transactsOnUnsettledKeys, .calling, seeds: 300),
    // The client: transactions and listings
    PlantedBug(.checksARangeTooShort, .calling, seeds: 100),
    PlantedBug(.checksOnlyTheCount, .calling, seeds: 100),
    PlantedBug(.leavesAbsentKeysUnchecked, .calling, seeds: 100),
    PlantedBug(.readsFromTwoStates, .calling, seeds: 100),
    PlantedBug(.listsWhatItHasDeleted, .calling, seeds: 100),
    PlantedBug(.mixesPages, .calling, seeds: 300),
    // Additions and sequences
    PlantedBug(.readsPastItsAddition, .calling, seeds: 100),
    PlantedBug(.boundsTheOldValue, .calling, seeds: 100),
    PlantedBug(.reservesANumberTwice, .calling, seeds: 100),
    PlantedBug(.takesMoreThanItReserved, .calling, seeds: 100),
    // The client: watching
    PlantedBug(.ignoresChangesBesidePages, .calling, seeds: 100),
    PlantedBug(.watchesFromTooLate, .calling, seeds: 100),
    PlantedBug(.repeatsListedChanges, .calling, seeds: 300),
    PlantedBug(.skipsDroppedHistory, .calling, seeds: 100),
    // The rights of keys
    PlantedBug(.checksTheStartOfARange, .calling, seeds: 100),
    PlantedBug(.writesWhereItMayRead, .calling, seeds: 100),
    PlantedBug(.checksTheFirstOfManyKeys, .calling, seeds: 100),
    // Holds
    PlantedBug(.rivalDoesNotCountAnew, .calling, seeds: 100),
    PlantedBug(.countsFromTheAcknowledgement, .calling, seeds: 300),
    PlantedBug(.writesUnfenced, .calling, seeds: 100),
    // Expiry
    PlantedBug(.expiresARenewedKey, .calling, seeds: 100),
    PlantedBug(.renewsNothing, .calling, seeds: 100),
    PlantedBug(.trustsTheFastestClock, .calling, seeds: 300),
    PlantedBug(.forgetsARefusedExpiry, .calling, seeds: 100),
  ]
}
