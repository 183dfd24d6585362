// far makes a store on loopback behave like one in a region: a delay before each answer, and a
// limited rate for each request. GET /__count on its port prints and resets the counts of requests and bytes.
package main

import (
	"crypto/tls"
	"encoding/json"
	"flag"
	"io"
	"net"
	"net/http"
	"net/http/httputil"
	"net/url"
	"sync"
	"time"
)

type paced struct {
	io.ReadCloser
	start time.Time
	done  int64
	rate  float64
	count func(int)
}

func (p *paced) Read(b []byte) (int, error) {
	n, err := p.ReadCloser.Read(b)
	p.done += int64(n)
	p.count(n)
	if ahead := time.Duration(float64(p.done)/p.rate*1e9) - time.Since(p.start); ahead > 2*time.Millisecond {
		time.Sleep(ahead)
	}
	return n, err
}

func main() {
	listen := flag.String("listen", "127.0.0.1:30900", "address")
	store := flag.String("store", "http://127.0.0.1:30901", "the real store")
	delay := flag.Duration("delay", 25*time.Millisecond, "before each request is passed on")
	rate := flag.Float64("rate", 80e6, "bytes a second of one request")
	listenTLS := flag.String("listen-tls", "", "a second address, for HTTPS")
	pem := flag.String("pem", "", "the file with its certificate and key")
	flag.Parse()
	target, _ := url.Parse(*store)
	var lock sync.Mutex
	counts := map[string]int{}
	add := func(key string) func(int) {
		return func(n int) { lock.Lock(); counts[key] += n; lock.Unlock() }
	}
	proxy := httputil.NewSingleHostReverseProxy(target)
	proxy.Transport = &http.Transport{MaxIdleConnsPerHost: 256, DisableCompression: true}
	proxy.ErrorHandler = func(w http.ResponseWriter, _ *http.Request, _ error) { w.WriteHeader(502) }
	proxy.ModifyResponse = func(r *http.Response) error {
		r.Body = &paced{r.Body, time.Now(), 0, *rate, add("bytes-down")}
		return nil
	}
	handler := http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/__count" {
			lock.Lock()
			json.NewEncoder(w).Encode(counts)
			counts = map[string]int{}
			lock.Unlock()
			return
		}
		add(r.Method)(1)
		time.Sleep(*delay)
		if r.ContentLength != 0 {
			r.Body = &paced{r.Body, time.Now(), 0, *rate, add("bytes-up")}
		}
		proxy.ServeHTTP(w, r)
	})
	if *listenTLS != "" {
		// S3 does not offer HTTP/2.
		server := http.Server{Handler: handler, TLSNextProto: map[string]func(*http.Server, *tls.Conn, http.Handler){}}
		listener, err := net.Listen("tcp", *listenTLS)
		if err != nil {
			panic(err)
		}
		go func() { panic(server.ServeTLS(listener, *pem, *pem)) }()
	}
	panic(http.ListenAndServe(*listen, handler))
}
