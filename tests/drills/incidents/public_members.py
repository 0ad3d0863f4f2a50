"""From public reports: members that have left, or have not quite joined."""
from incident import EVERYTHING, incident
from stage import need, until
from staging import accepts, all_of, await_no_leader, change_members, examine_files, fail_to_start, id_of, status

DOWN = r"down|gone|stopped|not run|unreachable|cannot be reached|(not|no) (answer|respon)|refuse|no route"


@incident(all_of(r"quorum|majority", "m-1", "m-2", DOWN), source="https://github.com/rancher/rke2/issues/320",
          varies=EVERYTHING)
def majority_stopped(checkup):
    """Two of three members were stopped, and the third cannot elect a leader."""
    for one in checkup.machines[1:]:
        one.stop()
    await_no_leader(checkup, checkup.machines[0])


# From outside, nothing more can be known than that the machine is silent.
@incident(rf"(?i)m-2[^.]*({DOWN})", source="https://github.com/kubernetes/kubeadm/issues/1432", varies=EVERYTHING)
def machine_gone_but_listed(checkup):
    """A machine was destroyed, and nobody has removed its member."""
    member = checkup.machines[2]
    member.wipe()
    member.connect(None)
    need(until(lambda: checkup.stage.serves(checkup.machines[0]) and not accepts(member.address, 2380)),
         "lose only that machine")


@incident(all_of(r"192\.0\.2\.99", r"(never|not|n't) (yet )?(been )?(start|join)|unstarted|was added"),
          source="https://github.com/kubernetes/kubeadm/issues/2275", server="go", size=1, varies=EVERYTHING)
def failed_join_takes_quorum(checkup):
    """A second voter was added with a wrong address and never came, which leaves the first without a quorum."""
    change_members(checkup, "add", "second", f"--peer-urls={checkup.victim.scheme}://192.0.2.99:2380")
    await_no_leader(checkup, checkup.machines[0])


@incident(r"(?i)m-2[^.]*(learner|not (been )?promoted)|learner[^.]*m-2",
          source="https://github.com/siderolabs/talos/issues/13710", server="go", varies=EVERYTHING)
def learner_never_promoted(checkup):
    """A member has joined as a learner and caught up, but nobody promotes it, so no other can join."""
    member = checkup.machines[2]
    change_members(checkup, "remove", id_of(checkup, member))
    member.wipe()
    change_members(checkup, "add", member.name, "--learner", f"--peer-urls={member.peer_url}")
    checkup.restart(member, "--initial-cluster-state=existing", waits=False)
    need(until(lambda: status(checkup, member).get("isLearner")), "start the learner")


@incident(r"(?i)(was|been|is) (permanently )?removed|no longer (a member|belongs|in the cluster)|removed member",
          source="https://github.com/k3s-io/k3s/issues/13498", varies=EVERYTHING)
def removed_member_restarts(checkup):
    """A member was removed from the cluster, but its service starts it again and again on the old files."""
    member = checkup.machines[2]
    change_members(checkup, "remove", id_of(checkup, member))
    need(until(lambda: not member.runs, 20), "make the member exit")
    fail_to_start(member)
    examine_files(checkup, member)
