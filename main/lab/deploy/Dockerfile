# An image with lab, Go, and all that is needed to build tests without a network. From the module's
# root: docker build -t lab -f main/lab/deploy/Dockerfile .
FROM golang:1.27
WORKDIR /src
COPY . .
ENV CGO_ENABLED=0 GOFLAGS=-buildvcs=false
# The second command fills the build cache. The third hides the solutions from the users as which
# lab grade -contain=user runs submissions.
RUN go build -o /usr/local/bin/lab ./main/lab && go test -count=1 -run '^$' ./... && \
    chmod 700 /src /usr/local/bin/lab /go /root
ENTRYPOINT ["lab"]
