"""What a round of the Python library sees and decides, without a cluster. RoundTest does the same in Java."""

import threading
import unittest
import warnings

from surestate.scheduler import message
from surestate.scheduler._cache import Cache
from surestate.scheduler._health import Health
from surestate.scheduler._offer import Kind, Offer
from surestate.scheduler._proto import grpc
from surestate.scheduler._round import run_round
from surestate.scheduler._silence import until_silent


def gpus(*ordinals):
    return {"devices": [{"ordinal": ordinal, "milli": 1000} for ordinal in ordinals]}


class Rounds(unittest.TestCase):
    def setUp(self):
        self.cache = Cache("mine")
        self.asked = []
        self.node()

    def tell(self, **change):
        self.cache.apply([message("WatchEvent", **change)], self.cache.revision + 1)

    def node(self, parent=0, **status):
        devices = [{"ordinal": one, "kind": "DEVICE_KIND_GPU", "model": "A100" if one else "H100"} for one in range(4)]
        devices[3].update(parent_plus_one=parent, partition="1g" if parent else "")
        spec = {"numa": [{"core_ids": [0, 1]}], "memory_bytes": 100, "devices": devices}
        spec["labels"] = [{"key": "zone", "value": "a"}]
        self.tell(node={"name": "n", "spec": spec, "status": {"state": "NODE_STATE_READY", "epoch": 1, **status}})

    def job(self, uid, *requests, phase="JOB_PHASE_PENDING", **group):
        devices = [{"kind": "DEVICE_KIND_GPU", "count": 1, **request} for request in requests]
        spec = {"scheduler": "mine", "groups": [{"name": "g", "count": 1, "resources": {"devices": devices}, **group}]}
        self.tell(job={"uid": uid, "spec": spec, "status": {"phase": phase}})
        return self.cache.waiting.get(uid)

    def placer(self, request):
        self.asked.append(request)
        return message("PlaceGangResponse", reason="full")

    def decide(self, function, *jobs):
        return [gang for _, gang in run_round(self.cache, function, Offer(jobs), 0, self.placer)]

    def free(self):
        return self.cache.nodes()["n"]

    def test_a_named_channel_keeps_its_jobs_to_one_domain(self):
        for name, domain in ("a", "one"), ("b", "two"):
            spec = {"devices": [{"ordinal": one, "kind": "DEVICE_KIND_GPU"} for one in range(2)], "imex_channels": 8}
            spec["domains"] = [{"level": "nvlink", "name": domain}]
            self.tell(node={"name": name, "spec": spec, "status": {"state": "NODE_STATE_READY"}})
        first, second, other = jobs = [self.job(uid, {}) for uid in ("first", "second", "other")]
        first.message.spec.imex_channel = second.message.spec.imex_channel = "kv"
        seen = []

        def look(round, job=second):
            seen.append("".join(node.name for node in round.nodes_for(job.tasks[0])))

        def function(round):
            look(round)
            round.place(first.tasks[0], round.nodes[1])
            look(round)
            look(round, other)
            round.unplace(first.tasks[0])
            look(round)

        self.decide(function, *jobs)
        self.tell(allocation={"id": "1", "node": "a", "imex_channel": {"name": "kv"}})
        self.decide(look, *jobs)
        self.assertEqual(seen, ["ab", "b", "abn", "ab", "a"])

    def test_further_calls_of_the_placer_send_only_what_has_changed(self):
        a, b, c, d, e = jobs = [self.job(uid, {}) for uid in "abcde"]

        def placer(request):
            self.asked.append((request.step, [gang.job_uid for gang in request.assumed], list(request.withdrawn)))
            gang = {"placements": [{"group": "g", "node": "n"}]}
            return message("PlaceGangResponse", gang=gang, next_step=request.step + 1, session_lost=request.step == 3)

        def function(round):
            round.place_builtin(a)
            round.place_builtin(b)
            round.leave_pending(a, "")
            round.place(c.tasks[0], round.nodes[0])
            round.place_builtin(d)
            round.place_builtin(e)

        run_round(self.cache, function, Offer(jobs), 0, placer)
        self.assertEqual(self.asked, [(0, [], []), (1, [], []), (2, ["c"], ["a"]), (3, [], []), (0, list("bcd"), [])])

    def claims_after(self, function):
        jobs = list(self.cache.waiting.values())
        self.decide(function, *jobs)
        return [job._claims for job in jobs if job.uid not in self.cache.assumed]

    def test_a_claim_outlasts_a_reason(self):
        claims, _ = self.job("claims", {}), self.job("silent", {})

        def function(round):
            self.assertFalse(round.claim_turn(claims))
            round.leave_pending(claims, "it waits")

        self.assertEqual(self.claims_after(function), [True, False])

    def test_the_placer_claims_turns_only_beside_built_in_jobs_and_for_a_function_without_an_order_of_its_own(self):
        first, second = self.job("a", {}), self.job("b", {})

        def delegate(round, jobs=(first, second), nodes=None):
            for job in jobs:
                round.place_builtin(job, nodes)

        self.tell(job={"uid": "x", "spec": {"scheduler": "another"}, "status": {"phase": "JOB_PHASE_RUNNING"}})
        self.tell(job={"uid": "y", "spec": {"scheduler": "default"}, "status": {"phase": "JOB_PHASE_FAILED"}})
        self.assertEqual(self.claims_after(delegate), [False, False])

        self.tell(job={"uid": "z", "spec": {"scheduler": "default"}, "status": {"phase": "JOB_PHASE_PENDING"}})
        self.assertEqual(self.claims_after(delegate), [True, True])
        for function in (
            lambda round: (round.jobs.reverse(), delegate(round, round.jobs)),
            lambda round: delegate(round, [second]),
            lambda round: (delegate(round), round.leave_pending(first, "not now")),
            lambda round: delegate(round, nodes=round.nodes),
        ):
            self.assertEqual(self.claims_after(function), [False, False])

        def place_one(round):
            round.place(first.tasks[0], round.nodes[0])
            round.place_builtin(second)

        self.assertEqual(self.claims_after(place_one), [True])

    def test_a_turn_frees_what_is_held_and_hides_other_reserved_nodes(self):
        self.tell(node={"name": "reserved", "status": {"state": "NODE_STATE_READY"}})
        job = self.job("a", {}, count=3, min_count=1)
        self.tell(job={"uid": "a", "spec": job.message.spec, "status": {"phase": "JOB_PHASE_PENDING", "turn": {"hold": "h"}}})
        held = {"node": "n", "hold": "h", "state": "ALLOCATION_STATE_HELD", "task": {"job_uid": "a", "group": "g"}}
        self.tell(allocation={**held, "claim": gpus(2)})

        def function(round):
            self.assertEqual([node.device_milli for node in round.nodes], [4000])
            self.assertEqual((len(job.tasks), job.device_milli), (1, 1000))
            self.assertTrue(round.claim_turn(job) and round.place_builtin(job))

        [(_, gang)] = run_round(self.cache, function, Offer([job], Kind.TURN, reserved={"n", "reserved"}), 0, None)
        self.assertEqual(gang.placements[0].claim, message("Claim", **gpus(2)))
        self.assertEqual(self.free().devices, {0: 1000, 1: 1000, 2: 0, 3: 1000})
        self.assertEqual((len(job.tasks), job.device_milli), (3, 3000))

    def test_the_nodes_for_a_task_follow_the_round(self):
        job = self.job("a", {"count": 4})

        def function(round):
            round.place(job.tasks[0], round.nodes_for(job.tasks[0])[0])
            self.assertEqual(round.nodes_for(job.tasks[0]), [])
            round.unplace(job.tasks[0])
            self.assertEqual(round.nodes_for(job.tasks[0]), round.nodes)

        self.decide(function, job)

    def test_a_reading_ages_and_must_be_asked_for(self):
        self.assertRaisesRegex(ValueError, "not asked for", lambda: self.free().telemetry)
        self.cache.readings.wanted = True
        self.assertEqual(self.free().telemetry.age_millis, float("inf"))
        self.cache.readings.add([message("NodeReading", node="n", age_millis=5)], 100)
        self.assertEqual([self.cache.readings.advance(150), self.cache.readings.advance(200)], [True, False])
        self.assertEqual(self.free().telemetry.age_millis, 105)

    def test_nominations_claim_what_is_being_released(self):
        for state, claim in ("RELEASING", gpus(0, 1)), ("NOMINATED", gpus(1, 2)):
            claim["memory_bytes"] = 30 if state == "RELEASING" else 40
            self.tell(allocation={"id": state, "node": "n", "state": "ALLOCATION_STATE_" + state, "claim": claim})
        self.assertEqual((self.free().devices, self.free().memory_bytes), ({0: 0, 1: 0, 2: 0, 3: 1000}, 60))

    def test_unusable_devices_are_not_free(self):
        self.node(parent=3, quarantined=[{"ordinal": 0}])
        self.assertEqual(list(self.free().devices), [1, 3])
        self.assertFalse(self.free().fits(self.job("two", {"count": 2}).tasks[0]))
        self.node(conditions=[{"name": "cdi"}])
        self.assertTrue(self.free().fits(self.job("plain", {}).tasks[0]))
        self.assertFalse(self.free().fits(self.job("image", {}, image="ubuntu").tasks[0]))
        self.node(conditions=[{"name": "nvidia-driver"}])
        self.assertEqual(self.free().device_milli, 0)

    def test_domains_form_a_tree_whose_amounts_follow_the_round(self):
        for name, hall in ("a", "east"), ("b", "west"), ("c", "east"), ("d", "north"):
            node = message("Node", name=name, spec=self.free().message.spec, status=self.free().message.status)
            node.spec.domains.add(level="hall", name=hall)
            node.spec.domains.add(level="rack", name="r")
            if name == "d":
                node.status.cordon.SetInParent()
            self.tell(node=node)
        resources = {"cpu_millicores": 500, "memory_bytes": 10, "devices": [{"kind": "DEVICE_KIND_GPU", "count": 1}]}
        job = self.job("a", count=2, resources=resources)

        def function(round):
            root, east, rack, west, other = round.domains
            self.assertEqual((root.path, rack.path, other.path), ("", "hall=east/rack=r", "hall=west/rack=r"))
            self.assertEqual((rack.level, rack.name, rack.levels, rack.parent), ("rack", "r", {"hall", "rack"}, east))
            self.assertEqual((root.children, root.leaves), ([east, west], [rack, other]))
            self.assertEqual([round.domains_of(node) for node in round.nodes[2:]], [[east, rack], []])
            for task, node in zip(job.tasks, rack.nodes):
                round.place(task, node)
            self.assertEqual([one.device_milli for one in round.domains], [14000, 6000, 6000, 4000, 4000])
            round.unplace(job.tasks[1])
            round.unplace(job.tasks[1])
            self.assertEqual((rack.cpu_milli, rack.memory_bytes, rack.device_milli), (3500, 190, 7000))
            round.unplace(job.tasks[0])

        self.assertEqual((self.decide(function, job), job._reason), ([], ""))

    def test_only_mandatory_levels_are_required(self):
        job = self.job("a", topology={"within": "hall", "pack": "rack"})
        job.message.spec.topology.MergeFrom(message("Topology", pack="row", required=True))
        self.assertEqual((job.required_levels, job.tasks[0].required_levels), ({"row"}, {"hall"}))

    def test_a_scheduler_keeps_its_own_values_under_the_names_of_topology(self):
        job = self.job("a", {})

        def function(round):
            round.domains = round.domains_of = round.unplace = job.required_levels = job.tasks[0].required_levels = 7
            round.place(job.tasks[0], round.nodes[0])
            self.assertEqual((round.domains, job.required_levels, job.tasks[0].required_levels), (7, 7, 7))

        self.assertEqual(len(self.decide(function, job)), 1)

    def test_a_node_that_cannot_attach_fits_only_tasks_without_pooled_amounts(self):
        for condition in "attach", "detach":
            self.node(conditions=[{"name": condition}])
            for amount in "memory_bytes", "pooled_memory_bytes", "pooled_storage_bytes":
                task = self.job(amount, resources={amount: 1}).tasks[0]
                self.assertEqual(self.free().fits(task), amount == "memory_bytes")

    def test_selectors(self):
        for holds, terms in (True, "zone zone=a zone!=b !rack a100 name==n rack|h100"), (False, "!zone a10 name!=n rack=a"):
            for term in terms.split():
                self.assertEqual(self.free().fits(self.job(term, node_selector=[term]).tasks[0]), holds, term)

    def test_the_narrower_request_chooses_first(self):
        job = self.job("a", {}, {"model": "H100"})
        (gang,) = self.decide(lambda round: round.place(job.tasks[0], round.nodes[0], [0, 2]), job)
        self.assertEqual([device.ordinal for device in gang.placements[0].claim.devices], [0, 2])

    def test_a_sent_gang_counts_once_until_its_job_changes(self):
        job = self.job("a", {})
        self.decide(lambda round: round.place(job.tasks[0], round.nodes[0]), job)
        self.node()
        self.assertEqual(self.free().device_milli, 3000)
        self.job("a", {}, phase="JOB_PHASE_RUNNING")
        self.assertEqual(self.free().device_milli, 4000)

    def test_only_complete_gangs_are_sent(self):
        for minimum, index, sent in (0, 0, 0), (1, 1, 0), (1, 0, 1):
            job = self.job(f"{minimum}{index}", {}, count=2, min_count=minimum)
            self.assertEqual(len(self.decide(lambda round: round.place(job.tasks[index], round.nodes[0]), job)), sent)
            self.assertEqual(self.free().device_milli, 4000 - 1000 * sent)

    def test_the_placer_is_asked_once_for_alike_jobs_and_knows_the_round(self):
        first, *others = self.job("a", {}), self.job("b", {}), self.job("c", {}), self.job("d", {}, count=2)

        def schedule(round):
            round.place(first.tasks[0], round.nodes[0])
            self.assertFalse(any([round.place_builtin(job) for job in others]))

        self.decide(schedule, first, *others)
        self.assertEqual([(one.job_uid, one.assumed[0].job_uid) for one in self.asked], [("b", "a"), ("d", "a")])

    def test_a_reason_must_be_text(self):
        job = self.job("a", {})
        for reason in None, KeyError("x"):
            with self.assertRaisesRegex(TypeError, "reason: .*expected: a string"):
                self.decide(lambda round: round.leave_pending(job, reason), job)

    def test_a_function_whose_body_would_not_run_is_refused(self):
        async def coroutine(round):
            pass

        def generator(round):
            yield

        for function in coroutine, generator:
            with self.assertRaisesRegex(TypeError, "without async or yield"):
                self.decide(function, self.job("a", {}))

    def test_unsuitable_devices_are_named(self):
        job = self.job("a", {})
        with self.assertRaisesRegex(ValueError, r"does not fit devices \[99\] of n"):
            self.decide(lambda round: round.place(job.tasks[0], round.nodes[0], [99]), job)

    def test_the_placer_gets_each_node_once(self):
        job = self.job("a", {})
        self.decide(lambda round: round.place_builtin(job, round.nodes * 2), job)
        self.assertEqual(list(self.asked[0].nodes), ["n"])

    def running(self, uid, *ordinals, scheduler="mine", **status):
        self.tell(job={"uid": uid, "spec": {"scheduler": scheduler}, "status": {"phase": "JOB_PHASE_RUNNING", **status}})
        held = {"id": uid, "node": "n", "state": "ALLOCATION_STATE_BOUND", "task": {"job_uid": uid}}
        self.tell(allocation={**held, "claim": gpus(*ordinals)})

    def test_only_the_victims_whose_resources_are_taken_are_evicted(self):
        self.running("a", 0, 1)
        self.running("b", 2, 3)
        job = self.job("c", {})

        def schedule(round):
            for victim in round.preemptible:
                round.preempt(victim, "for\nc")
            round.place(job.tasks[0], round.nodes[0])
            self.assertEqual([round.reprieve(victim) for victim in round.preemptible], [False, True])
            self.assertEqual(round.nodes[0].device_milli, 1000)

        eviction, gang = self.decide(schedule, job)
        self.assertEqual([(one.allocation.id, one.reason) for one in eviction.evictions], [("a", "for c")])
        self.assertTrue(gang.nominate)
        self.assertEqual([one.uid for one in self.cache.running()], ["b"])
        self.assertEqual(self.free().device_milli, 0)

    def test_a_victim_frees_no_quarantined_device_and_the_placer_knows_it(self):
        self.running("a", 0, 1, 2, 3)
        self.node(quarantined=[{"ordinal": 0}])
        job = self.job("b", {})

        def schedule(round):
            round.place_builtin(job)
            round.preempt(round.preemptible[0])
            self.assertEqual(round.nodes[0].device_milli, 3000)
            round.place_builtin(job)

        self.decide(schedule, job)
        self.assertEqual([len(one.assumed) for one in self.asked], [0, 1])

    def test_the_jobs_of_other_schedulers_are_seen_and_not_preempted(self):
        self.running("a", 0, 1, scheduler="default")

        def schedule(round):
            self.assertEqual(([job.device_milli for job in round.running_jobs], round.preemptible), ([2000], []))
            round.preempt(round.running_jobs[0])

        with self.assertRaisesRegex(ValueError, "one of round.preemptible"):
            self.decide(schedule)

    def test_a_past_round_and_other_objects_are_refused(self):
        self.running("a", 0)
        past = []
        self.decide(past.append)
        with self.assertRaisesRegex(ValueError, "round: over"):
            past[0].preempt(past[0].preemptible[0])
        for call in "round.reprieve('a')", "round.preempt(round.running[0])":
            with self.assertRaisesRegex(ValueError, "one of round.preemptible"):
                self.decide(lambda round: eval(call))

    def test_times_span_attempts_and_both_clocks(self):
        self.running("a", 0, earlier_attempts_millis=300, allocated_cluster_millis=900)
        self.cache.jobs["a"].created_millis = 72_100
        self.cache.clock.now_millis, self.cache.clock.wall_offset_millis = 1000, 72_000
        (job,) = self.cache.running()
        self.assertEqual((job.run_millis, job.waited_millis), (400, 500))

    def test_times_follow_the_clock_until_a_scheduler_sets_them(self):
        noted, other = self.job("a", {}), self.job("b", {})
        noted.waited_millis += 7
        self.assertEqual(other.waited_millis, 0)
        self.cache.clock.now_millis = 1000
        self.assertEqual((noted.waited_millis, other.waited_millis), (7, 1000))

    def test_no_new_property_refuses_a_value_that_a_scheduler_notes(self):
        job = self.job("a", {})
        holders = [job, job.tasks[0]]
        self.decide(holders.append, job)
        self.running("b", 0)
        refused = set()
        for holder in holders + self.cache.running():
            for name in (name for name in dir(holder) if not name.startswith("_")):
                try:
                    setattr(holder, name, None)
                except AttributeError:
                    refused.add(name)
        self.assertEqual(refused, {"moving", "running"})

    def test_the_earliest_timer_of_the_last_round_counts(self):
        self.decide(lambda round: [round.wake_after(millis) for millis in (30, 10.5, 20)])
        self.assertEqual(self.cache.clock.wake_millis, 11)
        self.decide(lambda round: None)
        self.assertEqual(self.cache.clock.wake_millis, 0)
        for millis in -1, float("nan"), float("inf"), None, "5":
            with self.assertRaisesRegex(ValueError, "0 to a year"):
                self.decide(lambda round: round.wake_after(millis))

    def test_a_change_of_a_node_ends_with_the_round(self):
        for change in "node.device_milli = 0", "node.devices[0] = 0", "node.cores.clear()", "node.allocations.append(1)":
            self.decide(lambda round: exec(change, {"node": round.nodes[0]}))
            node = self.free()
            self.assertEqual((node.device_milli, node.devices[0], len(node.cores), node.allocations), (4000, 1000, 2, []))

    def test_returned_placements_are_warned_of(self):
        job = self.job("a", {})
        with self.assertWarnsRegex(UserWarning, "returns is ignored"):
            self.decide(lambda round: [(job.tasks[0], round.nodes[0])], job)
        with warnings.catch_warnings():
            warnings.simplefilter("error")
            self.decide(lambda round: [round.place_builtin(job)], job)

    def test_a_copy_that_hangs_yields_and_names_its_jobs_once(self):
        health = Health()
        health.begin(["a"], 100)
        self.assertEqual((health.is_healthy(159), health.stalled_jobs(159)), (True, ()))
        self.assertEqual((health.is_healthy(160), health.stalled_jobs(160), health.stalled_jobs(161)), (False, ["a"], ()))
        health.end(False, 170)
        self.assertTrue(health.is_healthy(170))


class SilentCall:
    def __init__(self):
        self.cancelled = threading.Event()
        self.cancel = self.cancelled.set

    def __iter__(self):
        yield "first"
        self.cancelled.wait()
        raise grpc.RpcError


class Watches(unittest.TestCase):
    def test_a_watch_that_falls_silent_is_cancelled(self):
        responses = until_silent(SilentCall(), 0.05)
        self.assertEqual(next(responses), "first")
        self.assertRaisesRegex(TimeoutError, "silent", next, responses)


unittest.main()
