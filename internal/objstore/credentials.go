package objstore

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"strings"
	"time"

	"github.com/aws/aws-sdk-go-v2/aws"
	"github.com/aws/aws-sdk-go-v2/config"
	"github.com/aws/aws-sdk-go-v2/credentials"
	"github.com/aws/aws-sdk-go-v2/credentials/ec2rolecreds"
	"github.com/aws/aws-sdk-go-v2/credentials/endpointcreds"
	"github.com/aws/aws-sdk-go-v2/credentials/processcreds"
	"github.com/aws/aws-sdk-go-v2/credentials/stscreds"
	"github.com/aws/aws-sdk-go-v2/feature/ec2/imds"
	"github.com/aws/aws-sdk-go-v2/service/sts"
)

// renewal is how long before their expiry credentials are renewed, and how often a profile without
// an expiry is read again.
const renewal = time.Minute

var errCredentials = errors.New("cannot get credentials")

// source is where credentials come from.
type source struct {
	*aws.CredentialsCache        // nil for anonymous requests
	variables             string // that configure it, for messages
	renews                bool
}

func (s source) Retrieve(ctx context.Context) (aws.Credentials, error) {
	// The exchange of the request that needs the credentials does not apply to their source.
	c, err := s.CredentialsCache.Retrieve((*exchange)(nil).in(ctx))
	if err != nil {
		err = fmt.Errorf("%w, so check %s: %w", errCredentials, s.variables, err)
	}
	return c, err
}

// source returns the first source of credentials that the environment configures. If that one
// fails, no other is tried.
func (env environment) source() (s source, err error) {
	var provider aws.CredentialsProvider
	selects := func(variable string) bool {
		s.variables = variable
		return env.get(variable) != ""
	}
	const keys = "AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY"
	id, secret := env.get("AWS_ACCESS_KEY_ID"), env.get("AWS_SECRET_ACCESS_KEY")
	switch s.renews = true; {
	case id != "" && secret != "":
		s = source{variables: keys}
		provider = credentials.NewStaticCredentialsProvider(id, secret, env.get("AWS_SESSION_TOKEN"))
	case selects("AWS_WEB_IDENTITY_TOKEN_FILE"):
		provider, err = env.webIdentity()
	case selects("AWS_PROFILE"), selects("AWS_SHARED_CREDENTIALS_FILE"), selects("AWS_CONFIG_FILE"):
		provider = aws.CredentialsProviderFunc(env.profile)
	case selects("AWS_CONTAINER_CREDENTIALS_FULL_URI"):
		provider, err = env.container()
	case selects("AWS_EC2_METADATA_SERVICE_ENDPOINT") &&
		!strings.EqualFold(env.get("AWS_EC2_METADATA_DISABLED"), "true"):
		provider, err = env.instance()
	default:
		return source{variables: keys}, nil
	}
	if err != nil {
		return s, fmt.Errorf("for %s, %w", s.variables, err)
	}
	s.CredentialsCache = aws.NewCredentialsCache(provider,
		func(o *aws.CredentialsCacheOptions) { o.ExpiryWindow = renewal })
	return s, nil
}

func (env environment) webIdentity() (aws.CredentialsProvider, error) {
	service, err := env.endpoint("AWS_ENDPOINT_URL_STS")
	if err != nil {
		return nil, err
	}
	client := sts.New(sts.Options{
		BaseEndpoint: new(service.url.String()), HTTPClient: service, Region: env.region(),
	})
	return stscreds.NewWebIdentityRoleProvider(client, env.get("AWS_ROLE_ARN"),
		stscreds.IdentityTokenFile(env.get("AWS_WEB_IDENTITY_TOKEN_FILE")),
		func(o *stscreds.WebIdentityRoleOptions) {
			o.RoleSessionName = env.get("AWS_ROLE_SESSION_NAME")
		}), nil
}

// profile reads the keys of a profile, or runs its credential_process.
func (env environment) profile(ctx context.Context) (c aws.Credentials, err error) {
	name := cmp.Or(env.get("AWS_PROFILE"), "default")
	p, err := config.LoadSharedConfigProfile(ctx, name, func(o *config.LoadSharedConfigOptions) {
		if file := env.get("AWS_SHARED_CREDENTIALS_FILE"); file != "" {
			o.CredentialsFiles = []string{file}
		}
		if file := env.get("AWS_CONFIG_FILE"); file != "" {
			o.ConfigFiles = []string{file}
		}
	})
	switch {
	case err != nil:
	case p.RoleARN == "" && p.Credentials.HasKeys():
		c = p.Credentials
	case p.RoleARN == "" && p.CredentialProcess != "":
		c, err = processcreds.NewProvider(p.CredentialProcess).Retrieve(ctx)
	default: // the SDK would contact services that the user has not named
		err = fmt.Errorf("the profile %q needs keys or a credential_process, and no role_arn: use "+
			"one whose credential_process is aws configure export-credentials --profile %[1]q", name)
	}
	if !c.CanExpire {
		c.CanExpire, c.Expires = true, time.Now().Add(2*renewal)
	}
	return c, err
}

func (env environment) container() (aws.CredentialsProvider, error) {
	service, err := env.endpoint("AWS_CONTAINER_CREDENTIALS_FULL_URI")
	if err != nil {
		return nil, err
	}
	return endpointcreds.New(service.url.String(), func(o *endpointcreds.Options) {
		o.HTTPClient, o.AuthorizationToken = service, env.get("AWS_CONTAINER_AUTHORIZATION_TOKEN")
		if file := env.get("AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE"); file != "" {
			o.AuthorizationTokenProvider = endpointcreds.TokenProviderFunc(func() (string, error) {
				b, err := os.ReadFile(file)
				return strings.TrimSpace(string(b)), err
			})
		}
	}), nil
}

func (env environment) instance() (aws.CredentialsProvider, error) {
	service, err := env.endpoint("AWS_EC2_METADATA_SERVICE_ENDPOINT")
	if err != nil {
		return nil, err
	}
	return ec2rolecreds.New(func(o *ec2rolecreds.Options) {
		o.Client = imds.New(imds.Options{
			Endpoint: service.url.String(), HTTPClient: service, ClientEnableState: imds.ClientEnabled,
		})
	}), nil
}
