// A scheduler in Go, with nothing but generated stubs. It places the pending jobs of one tenant that have
// "scheduler: go", first fit on whole cores and whole GPUs. Run ./build in this directory, and then:
//
//	./go-scheduler HOST:PORT [TENANT]
package main

import (
	"context"
	"crypto/rand"
	"encoding/hex"
	"log"
	"os"
	"sort"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	api "surestate.io/api/v1"
)

const (
	schedulerName = "go"
	callTimeout   = 10 * time.Second
	requestTTL    = 10 * time.Minute
	backoff       = 5 * time.Second
)

type scheduler struct {
	conn   *grpc.ClientConn
	tenant string
	// The cluster at the last revision of the watch.
	nodes       map[string]*api.Node
	jobs        map[string]*api.Job
	allocations map[string]*api.Allocation
	// The revision of the last plan. An older view would place the same job again.
	planned int64
	// A refused plan is a log entry too, so its job waits before the next.
	notBefore map[string]time.Time
}

func main() {
	if len(os.Args) < 2 {
		log.Fatal("usage: go-scheduler HOST:PORT [TENANT]")
	}
	conn, err := grpc.Dial(os.Args[1], grpc.WithInsecure(), grpc.WithDefaultCallOptions(grpc.MaxCallRecvMsgSize(64<<20)))
	if err != nil {
		log.Fatal(err)
	}
	s := &scheduler{conn: conn, tenant: "default"}
	if len(os.Args) > 2 {
		s.tenant = os.Args[2]
	}
	for {
		log.Printf("listing again: %v", s.watch())
		time.Sleep(time.Second)
	}
}

// watch lists the cluster, follows its changes, and plans after each revision and each progress message.
func (s *scheduler) watch() error {
	ctx, cancel := context.WithCancel(context.Background())
	defer cancel()
	stream, err := api.NewWatchClient(s.conn).WatchChanges(ctx, &api.WatchRequest{InitialList: true})
	if err != nil {
		return err
	}
	s.nodes, s.jobs, s.allocations = map[string]*api.Node{}, map[string]*api.Job{}, map[string]*api.Allocation{}
	s.notBefore = map[string]time.Time{}
	for {
		// A server that follows the cluster sends a message every five seconds.
		silence := time.AfterFunc(15*time.Second, cancel)
		message, err := stream.Recv()
		silence.Stop()
		if err != nil {
			return err
		}
		for _, event := range message.Events {
			s.apply(event)
		}
		if message.LastInRevision && message.Revision >= s.planned {
			if err := s.placeOne(message.Revision); err != nil {
				return err
			}
		}
	}
}

func (s *scheduler) apply(event *api.WatchEvent) {
	switch change := event.Change.(type) {
	case *api.WatchEvent_Node:
		s.nodes[change.Node.Name] = change.Node
	case *api.WatchEvent_NodeRemoved:
		delete(s.nodes, change.NodeRemoved)
	case *api.WatchEvent_Job:
		s.jobs[change.Job.Uid] = change.Job
	case *api.WatchEvent_JobRemoved:
		delete(s.jobs, change.JobRemoved)
		delete(s.notBefore, change.JobRemoved)
	case *api.WatchEvent_Allocation:
		s.allocations[change.Allocation.Id] = change.Allocation
	case *api.WatchEvent_AllocationReleased:
		delete(s.allocations, change.AllocationReleased.Id)
	}
}

// pending returns the jobs to place, oldest first. The ledger refuses those that still wait for something else.
func (s *scheduler) pending() (jobs []*api.Job) {
	for uid, job := range s.jobs {
		if job.Tenant == s.tenant && job.Spec.Scheduler == schedulerName && job.Status.Phase == api.JobPhase_JOB_PHASE_PENDING &&
			job.Status.Array == nil && !job.Spec.Held && !job.Status.Throttled && time.Now().After(s.notBefore[uid]) {
			jobs = append(jobs, job)
		}
	}
	sort.Slice(jobs, func(i, j int) bool { return jobs[i].Uid < jobs[j].Uid })
	return jobs
}

// placeOne sends a plan for the oldest job that fits.
func (s *scheduler) placeOne(revision int64) error {
	for _, job := range s.pending() {
		gang := firstFit(job, s.nodes, s.allocations)
		if gang == nil {
			continue
		}
		answer, err := s.commit(&api.Plan{Scheduler: schedulerName, SeenRevision: revision, Gangs: []*api.GangPlacement{gang}})
		if err != nil {
			return err
		}
		s.planned = answer.Revision
		if answer.Committed {
			log.Printf("placed %s", job.Name)
		} else {
			log.Printf("refused %s: %s: %s", job.Name, answer.Conflicts[0].Kind, answer.Conflicts[0].Message)
			s.notBefore[job.Uid] = time.Now().Add(backoff)
		}
		break
	}
	return nil
}

// commit sets the request's id and expiry once, so that the plan takes effect once however often it is sent.
func (s *scheduler) commit(plan *api.Plan) (answer *api.CommitPlanResponse, err error) {
	var cluster *api.GetStatusResponse
	if err = retry(func(ctx context.Context) (err error) {
		cluster, err = api.NewClusterClient(s.conn).GetStatus(ctx, &api.GetStatusRequest{})
		return err
	}); err != nil {
		return nil, err
	}
	id := make([]byte, 16)
	if _, err = rand.Read(id); err != nil {
		return nil, err
	}
	header := &api.RequestHeader{RequestId: hex.EncodeToString(id), Tenant: s.tenant, ExpiresMillis: cluster.TimeMillis + requestTTL.Milliseconds()}
	if err = retry(func(ctx context.Context) (err error) {
		answer, err = api.NewLedgerClient(s.conn).CommitPlan(ctx, &api.CommitPlanRequest{Header: header, Plan: plan})
		return err
	}); err != nil {
		return nil, err
	}
	// The servers keep each outcome until it is acknowledged. A busy scheduler acknowledges up to 1,000 ids at once.
	return answer, retry(func(ctx context.Context) error {
		_, err := api.NewRequestsClient(s.conn).AcknowledgeOutcomes(ctx,
			&api.AcknowledgeOutcomesRequest{Tenant: s.tenant, RequestIds: []string{header.RequestId}})
		return err
	})
}

// retry repeats a call until a server answers it.
func retry(call func(context.Context) error) error {
	for {
		ctx, cancel := context.WithTimeout(context.Background(), callTimeout)
		err := call(ctx)
		cancel()
		if code := status.Code(err); code != codes.Unavailable && code != codes.DeadlineExceeded {
			return err
		}
		log.Printf("retrying: %v", err)
		time.Sleep(500 * time.Millisecond)
	}
}
